package io.sandrift.volume.dashboard;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads the manual's pages for the dashboard, and finds the procedure for an alert. The build
 * copies all pages into one folder beside the dashboard, so a URL needs only the page's name. Safe
 * for all threads.
 */
public final class Manual {

  /** The page whose table links each alert to its procedure. */
  private static final String OPERATING =
      new String(file("operating.md").orElseThrow().bytes(), StandardCharsets.UTF_8);

  private Manual() {}

  /** A page or a picture, such as {@code disks.md}. */
  public static Optional<DashboardFile> file(String name) {
    String resource = "manual/" + name;
    return name.matches("[\\w-]+\\.\\w+") && Manual.class.getResource(resource) != null
        ? Optional.of(DashboardFile.read(name, resource))
        : Optional.empty();
  }

  /**
   * The path at which the dashboard shows an alert's procedure. For an alert of a newer version,
   * that is the list of alerts.
   */
  public static String procedure(String alert) {
    Matcher row =
        Pattern.compile(Pattern.quote("| [`" + alert + "`](") + "([^)]+)").matcher(OPERATING);
    String link = row.find() ? row.group(1) : "#alerts";
    return "/#/manual/"
        + (link.startsWith("#") ? "operating" : "")
        + link.replaceAll("^.*/|\\.md", "").replace("#", "/");
  }
}
