package io.sandrift.volume.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One static file of the web dashboard, loaded from the class path.
 *
 * @param name as the page asks for it, such as {@code pages/volumes.js}
 * @param contentType for HTTP
 * @param bytes its content
 */
public record DashboardFile(String name, String contentType, byte[] bytes) {

  /** The name of the page itself. */
  public static final String INDEX = "index.html";

  /** How the page and its modules name their own files: a quoted path that begins with a dot. */
  private static final Pattern REFERENCE = Pattern.compile("\"(\\.\\.?/[\\w./-]+)\"");

  /** The charts' library, as it comes from npm in a jar; the jar says which version it has. */
  private static final String UPLOT_VERSION =
      "/META-INF/maven/org.webjars.npm/uplot/pom.properties";

  private static final String UPLOT = "/META-INF/resources/webjars/uplot/%s/dist/%s";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "md", "text/plain; charset=utf-8",
          "png", "image/png",
          "svg", "image/svg+xml");

  /** The page, and every file that it refers to, directly or through its modules. */
  public static List<DashboardFile> all() {
    Map<String, DashboardFile> own = new LinkedHashMap<>();
    collect(INDEX, own);
    List<DashboardFile> all = new ArrayList<>(own.values());
    String version = uplotVersion();
    all.add(read("uplot.js", UPLOT.formatted(version, "uPlot.iife.min.js")));
    all.add(read("uplot.css", UPLOT.formatted(version, "uPlot.min.css")));
    return all;
  }

  private static void collect(String name, Map<String, DashboardFile> found) {
    if (found.containsKey(name)) {
      return;
    }
    DashboardFile file = read(name, name);
    found.put(name, file);
    Matcher reference = REFERENCE.matcher(new String(file.bytes, StandardCharsets.UTF_8));
    while (reference.find()) {
      collect(URI.create(name).resolve(reference.group(1)).getPath(), found);
    }
  }

  private static String uplotVersion() {
    try (InputStream in = open(UPLOT_VERSION)) {
      Properties properties = new Properties();
      properties.load(in);
      return properties.getProperty("version");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static DashboardFile read(String name, String resource) {
    try (InputStream in = open(resource)) {
      String type = TYPES.getOrDefault(name.substring(name.indexOf('.') + 1), "text/plain");
      return new DashboardFile(name, type, in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static InputStream open(String resource) {
    InputStream in = DashboardFile.class.getResourceAsStream(resource);
    if (in == null) {
      throw new IllegalStateException("the dashboard's " + resource + " is not on the class path");
    }
    return in;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof DashboardFile that
        && name.equals(that.name)
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
