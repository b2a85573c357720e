package io.sandrift.volume.cli;

import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The search and pagination options of the commands that print long lists. */
public final class ListOptions {
  private static final int DEFAULT_PAGE_SIZE = 100;

  @Option(names = "--reverse", description = "Reverse the order.")
  private boolean isReversed;

  @Option(
      names = "--search",
      paramLabel = "WORDS",
      description = "Only those in which all these words occur, in any case.")
  private String search = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Show at most N, 1 to 5000. Default: all, or 100 with --page.")
  private @Nullable Integer limit;

  @Option(names = "--page", paramLabel = "N", description = "Show this page, counted from 1.")
  private @Nullable Integer page;

  /**
   * Fetches the page, or the whole list.
   *
   * @param filters further parameters; the empty ones aren't sent
   */
  public <T extends Record> Answer<T> fetch(
      AdminClient client,
      String path,
      String field,
      String sort,
      Map<String, String> filters,
      Class<T> type) {
    Map<String, String> parameters = new TreeMap<>(filters);
    parameters.put("search", search);
    parameters.put(
        "sort", (isReversed != sort.startsWith("-") ? "-" : "") + sort.replaceFirst("^-", ""));
    if (isPaged()) {
      if (size() < 1 || size() > AdminClient.MAX_PAGE_SIZE || number() < 1) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--limit must be 1 to " + AdminClient.MAX_PAGE_SIZE + ", and --page 1 or more");
      }
      parameters.put("limit", Integer.toString(size()));
      parameters.put("offset", offset() == 0 ? "" : Long.toString(offset()));
    }
    parameters.values().removeIf(String::isEmpty);
    StringJoiner request = new StringJoiner("&", path + "?", "").setEmptyValue(path);
    parameters.forEach((name, value) -> request.add(name + "=" + ApiPaths.encoded(value)));
    return isPaged()
        ? client.get(request.toString(), type)
        : client.list(request.toString(), field, type);
  }

  public boolean isSearch() {
    return !search.isBlank();
  }

  /** Says beneath a table which part of the list it shows, unless that is all. */
  public void printPosition(
      int shown, int total, boolean hasNext, String field, AdminMixin shared) {
    if (!shared.isTable() || !isPaged() || shown >= total) {
      return;
    }
    String more = hasNext ? "; --page " + (number() + 1) + " shows more" : "";
    shared.note(
        shown == 0
            ? "There is no page %d; the last is %d.".formatted(number(), (total - 1) / size() + 1)
            : "%d to %d of %d %s%s.".formatted(offset() + 1, offset() + shown, total, field, more));
  }

  private boolean isPaged() {
    return limit != null || page != null;
  }

  private int size() {
    return limit == null ? DEFAULT_PAGE_SIZE : limit;
  }

  private int number() {
    return page == null ? 1 : page;
  }

  private long offset() {
    return (number() - 1L) * size();
  }
}
