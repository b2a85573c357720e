package io.sandrift.volume.catalog;

/**
 * The argument of a resize: either the size to grow to, {@code 20GiB}, or the amount to grow by,
 * {@code +5GiB}.
 */
public record NewSize(ByteSize size, boolean isAdded) {

  /**
   * @throws IllegalArgumentException if the text is neither
   */
  public static NewSize parse(String typed) {
    String text = typed.strip();
    if (text.startsWith("-")) {
      throw new IllegalArgumentException("a volume can only grow, and not by '" + text + "'");
    }
    boolean isAdded = text.startsWith("+");
    return new NewSize(ByteSize.parse(isAdded ? text.substring(1) : text), isAdded);
  }

  /** The result for a volume of the present size. An absurd growth is capped, not wrapped. */
  public ByteSize from(long presentBytes) {
    return isAdded ? new ByteSize(presentBytes + Math.min(size.bytes(), Long.MAX_VALUE / 2)) : size;
  }
}
