package io.sandrift.volume.listing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Sorts a list by one value and then by a unique key, and returns pages of it by cursor.
 *
 * <p>A cursor is the value and key of a page's last element, such as {@code 1048576,db}, or the key
 * alone in the order of keys. So pages neither skip nor repeat when other elements come and go.
 */
public final class Order<T> {
  /** An order uses either the number or the text. */
  private record Position(long number, String text, String key) {}

  private record Placed<T>(Position position, T element) {}

  private enum Kind {
    KEY,
    NUMBER,
    TEXT
  }

  private final Kind kind;
  private final Function<T, Position> positions;
  private final boolean isReversed;

  private Order(Kind kind, Function<T, Position> positions, boolean isReversed) {
    this.kind = kind;
    this.positions = positions;
    this.isReversed = isReversed;
  }

  /**
   * @param key unique, and without a comma
   */
  public static <T> Order<T> byKey(Function<T, String> key, boolean isReversed) {
    return new Order<>(
        Kind.KEY, each -> new Position(0, key.apply(each), key.apply(each)), isReversed);
  }

  /** By this number first. Ties are in the ascending order of keys. */
  public Order<T> byNumber(ToLongFunction<T> number) {
    return new Order<>(
        Kind.NUMBER,
        each -> new Position(number.applyAsLong(each), "", positions.apply(each).key()),
        isReversed);
  }

  /** By this text first. */
  public Order<T> byText(Function<T, String> text) {
    return new Order<>(
        Kind.TEXT,
        each -> new Position(0, text.apply(each), positions.apply(each).key()),
        isReversed);
  }

  /**
   * Sorts, and cuts out a page.
   *
   * @param after a cursor; empty for the beginning
   * @param offset how many elements are skipped from there
   * @throws IllegalArgumentException if the cursor is of another order
   */
  public Slice<T> slice(Collection<T> all, String after, int offset, int limit) {
    Position start = after.isEmpty() ? null : parse(after);
    List<Placed<T>> rest = new ArrayList<>(all.size());
    for (T element : all) {
      Position position = positions.apply(element);
      if (start == null || compare(position, start) > 0) {
        rest.add(new Placed<>(position, element));
      }
    }
    rest.sort((one, other) -> compare(one.position(), other.position()));
    int from = Math.min(offset, rest.size());
    int to = from + Math.min(limit, rest.size() - from);
    return new Slice<>(
        rest.subList(from, to).stream().map(Placed::element).toList(),
        from < to && to < rest.size() ? cursor(rest.get(to - 1).position()) : "");
  }

  /**
   * @throws IllegalArgumentException if the cursor is of another order
   */
  public void check(String after) {
    if (!after.isEmpty()) {
      parse(after);
    }
  }

  private int compare(Position one, Position other) {
    int byValue =
        kind == Kind.NUMBER
            ? Long.compare(one.number(), other.number())
            : one.text().compareTo(other.text());
    if (byValue == 0) {
      return one.key().compareTo(other.key());
    }
    return isReversed ? -byValue : byValue;
  }

  private String cursor(Position position) {
    return switch (kind) {
      case KEY -> position.key();
      case NUMBER -> position.number() + "," + position.key();
      case TEXT -> position.text() + "," + position.key();
    };
  }

  private Position parse(String cursor) {
    if (kind == Kind.KEY) {
      return new Position(0, cursor, cursor);
    }
    int comma = cursor.lastIndexOf(',');
    String value = cursor.substring(0, Math.max(0, comma));
    if (comma < 0 || (kind == Kind.NUMBER && !value.matches("-?[0-9]{1,18}"))) {
      throw new IllegalArgumentException(
          "after can't be '%.60s'; use the 'next' of an answer with the same sort"
              .formatted(cursor));
    }
    return new Position(
        kind == Kind.NUMBER ? Long.parseLong(value) : 0, value, cursor.substring(comma + 1));
  }
}
