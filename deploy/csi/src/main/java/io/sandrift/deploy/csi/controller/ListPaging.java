package io.sandrift.deploy.csi.controller;

import io.grpc.Status;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.volume.cli.AdminClient;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
   * @param readPage fetches the page at a path, and returns its {@code next}
   * @return the token of the next page; empty after the last
   */
  static String read(
      String path, int limit, String token, Function<String, @Nullable String> readPage) {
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
      String next =
          readPage.apply(
              path
                  + "&limit="
                  + (limit == 0 ? MAX_PAGE_ENTRIES : Math.min(limit, MAX_PAGE_ENTRIES))
                  + AdminClient.parameter("after", after));
      after = next == null ? "" : next;
    } while (limit == 0 && !after.isEmpty());
    return after.isEmpty() ? "" : TOKEN_PREFIX + after;
  }
}
