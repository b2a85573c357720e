package io.sandrift.acceptance;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;

/** Reads a server's metrics. */
public final class Metrics {
  private static final int TIMEOUT_MILLIS = 60_000;

  private Metrics() {}

  /**
   * A metric's sum over all its labels. Fails if the server lacks it.
   *
   * @param admin HOST:PORT of the admin API
   */
  public static long sum(String admin, String name) throws IOException {
    URLConnection connection = URI.create("http://" + admin + "/metrics").toURL().openConnection();
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      String page = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return page.lines()
          .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .reduce(Long::sum)
          .orElseThrow(() -> new AssertionError("no " + name + " in\n" + page));
    }
  }
}
