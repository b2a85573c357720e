package io.sandrift.deploy.csi.controller;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.volume.cli.AdminClient;
import java.util.function.Consumer;

/**
 * Reads a paged list from Sandrift's admin API on behalf of a CSI list call. It translates CSI's
 * {@code max_entries} and starting token into the API's parameters {@code limit} and {@code after}.
 */
final class ListPaging {

  private static final String TOKEN_PREFIX = "after ";
  private static final int MAX_PAGE_ENTRIES = 5000;

  private ListPaging() {}

  /**
   * Reads one page of a list, or the whole list if the caller sets no limit.
   *
   * @param path has a query
   * @return the token of the next page; empty after the last
   */
  static String read(
      ClusterApiClient cluster,
      String path,
      String field,
      int limit,
      String token,
      Consumer<JsonNode> each) {
    if (limit < 0) {
      throw CsiException.invalid("max_entries can't be negative");
    }
    if (!token.isEmpty() && !token.startsWith(TOKEN_PREFIX)) {
      throw new CsiException(
          Status.Code.ABORTED,
          "the starting token is not one of this driver; list from the beginning");
    }
    String after = token.isEmpty() ? "" : token.substring(TOKEN_PREFIX.length());
    do {
      JsonNode page =
          cluster.get(
              path
                  + "&limit="
                  + (limit == 0 ? MAX_PAGE_ENTRIES : Math.min(limit, MAX_PAGE_ENTRIES))
                  + AdminClient.parameter("after", after));
      page.path(field).forEach(each);
      after = page.path("next").asText("");
    } while (limit == 0 && !after.isEmpty());
    return after.isEmpty() ? "" : TOKEN_PREFIX + after;
  }
}
