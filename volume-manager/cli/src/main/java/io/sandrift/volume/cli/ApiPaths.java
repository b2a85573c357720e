package io.sandrift.volume.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The parts of the admin API's paths that commands of several packages need. */
public final class ApiPaths {

  public static final String VOLUMES = "/v1/volumes";

  private ApiPaths() {}

  /** Escapes text for a path segment or a query parameter. */
  public static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
