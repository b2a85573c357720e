package io.sandrift.deploy.csi.controller;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status;
import io.sandrift.deploy.csi.wire.Refusal;
import io.sandrift.volume.cli.AdminClient;
import java.util.function.Consumer;

/** Translates CSI's paging of lists to the API's. */
final class Pages {

  private static final String TOKEN_PREFIX = "after ";
  private static final int MOST = 5000;

  private Pages() {}

  /**
   * Reads one page of a list, or the whole list if the caller sets no limit.
   *
   * @param path has a query
   * @return the token of the next page; empty after the last
   */
  static String read(
      Cluster cluster,
      String path,
      String field,
      int limit,
      String token,
      Consumer<JsonNode> each) {
    if (limit < 0) {
      throw Refusal.invalid("max_entries can't be negative");
    }
    if (!token.isEmpty() && !token.startsWith(TOKEN_PREFIX)) {
      throw new Refusal(
          Status.Code.ABORTED,
          "the starting token is not one of this driver; list from the beginning");
    }
    String after = token.isEmpty() ? "" : token.substring(TOKEN_PREFIX.length());
    do {
      JsonNode page =
          cluster.get(
              path
                  + "&limit="
                  + (limit == 0 ? MOST : Math.min(limit, MOST))
                  + AdminClient.parameter("after", after));
      page.path(field).forEach(each);
      after = page.path("next").asText("");
    } while (limit == 0 && !after.isEmpty());
    return after.isEmpty() ? "" : TOKEN_PREFIX + after;
  }
}
