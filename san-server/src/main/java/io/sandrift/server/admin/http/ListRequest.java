package io.sandrift.server.admin.http;

/** The search, sort and paging parameters of a request for a list. */
public record ListRequest(String search, String sort, String after, int offset, int limit) {
  private static final int MAX_OFFSET = 999_999_999;

  public static ListRequest of(Exchange exchange) {
    Page page = exchange.page();
    return new ListRequest(
        exchange.parameter("search").orElse("").strip(),
        exchange.parameter("sort").orElse(""),
        page.after(),
        exchange.number("offset", 0, MAX_OFFSET, 0),
        page.limit());
  }

  /** The most names that an answer may give in each of its lists of volumes; all unless asked. */
  public static int maxNames(Exchange exchange) {
    return exchange.number("names", 0, Page.MAX_SIZE, Integer.MAX_VALUE);
  }
}
