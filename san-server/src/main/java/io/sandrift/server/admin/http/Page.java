package io.sandrift.server.admin.http;

import io.sandrift.volume.listing.Order;
import io.sandrift.volume.listing.Slice;
import java.util.List;
import java.util.function.Function;

/**
 * Selects one page of a long list: at most {@code limit} elements whose key comes after {@code
 * after}. If the response has a field {@code next}, its value is the {@code after} of the next
 * page.
 *
 * @param after the last key of the previous page; empty for the first page
 * @param limit 1 to {@link #MAX_SIZE}
 */
public record Page(String after, int limit) {

  /** The default page size. */
  public static final int DEFAULT_SIZE = 1000;

  /** The most that a request may ask for. */
  public static final int MAX_SIZE = 5000;

  /**
   * The elements of this page.
   *
   * @param sorted all elements in the order of their keys
   * @param key unique
   */
  public <T> Slice<T> slice(List<T> sorted, Function<T, String> key) {
    return Order.byKey(key, false).slice(sorted, after, 0, limit);
  }
}
