package io.sandrift.acceptance.mirroring.careless;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the commands out of a status's advice, and where to run each, as a person would. */
final class Advice {
  private static final Pattern COMMAND = Pattern.compile("'sandrift ([^']*)'");
  private static final String PLACES =
      "(?:[Aa]t (?:site )?'?(?:east|west)\\b|[Aa]t this site|[Aa]t the standby|[Aa]t the active site|\\b[Hh]ere\\b|\\b[Tt]here\\b)";
  private static final Pattern PLACE = Pattern.compile(PLACES);
  private static final Pattern PLACE_AFTER = Pattern.compile("^ " + PLACES);
  private static final Pattern SITE = Pattern.compile("\\b(east|west)\\b|this site");
  private static final Pattern REPORT = Pattern.compile("^site '(east|west)' reports: ");

  /**
   * @param line the words after {@code sandrift}, with their placeholders
   */
  record Step(String site, String line) {}

  private final String text;
  private final String speaker;
  private final String standby;

  /**
   * @param shownAt the site that shows the text
   */
  Advice(String text, String shownAt, String standby) {
    Matcher report = REPORT.matcher(text);
    this.speaker = report.find() ? report.group(1) : shownAt;
    this.text = report.replaceFirst("");
    this.standby = standby;
  }

  List<Step> steps() {
    return COMMAND
        .matcher(text)
        .results()
        .map(command -> new Step(siteOf(command), command.group(1)))
        .toList();
  }

  /** A place right after the command counts first, and then the last one before it. */
  private String siteOf(MatchResult command) {
    String before = COMMAND.matcher(text.substring(0, command.start())).replaceAll("");
    Matcher after = PLACE_AFTER.matcher(text.substring(command.end()));
    if (after.find()) {
      return resolve(after.group(), before);
    }
    return last(PLACE, before)
        .map(place -> resolve(place.group(), before.substring(0, place.start())))
        .orElse(speaker);
  }

  private String resolve(String place, String before) {
    if (place.endsWith("standby")) {
      return standby;
    }
    if (place.endsWith("active site")) {
      return other(standby);
    }
    if (place.strip().equalsIgnoreCase("there")) {
      return last(SITE, before)
          .map(site -> Objects.requireNonNullElse(site.group(1), speaker))
          .orElse(before.contains("standby") ? standby : other(speaker));
    }
    return last(SITE, place).map(site -> site.group(1)).orElse(speaker);
  }

  private static Optional<MatchResult> last(Pattern pattern, String text) {
    return pattern.matcher(text).results().reduce((earlier, later) -> later);
  }

  private static String other(String site) {
    return site.equals("east") ? "west" : "east";
  }
}
