package io.sandrift.volume.listing;

/** The column that a list is sorted by, written {@code size} or, in reverse, {@code -size}. */
public record Sort<C extends Enum<C>>(C column, boolean reversed) {
  /**
   * @param text empty for the first of the columns
   * @throws IllegalArgumentException if it names none of them
   */
  public static <C extends Enum<C>> Sort<C> parse(String text, C[] columns) {
    boolean reversed = text.startsWith("-");
    String name = text.substring(reversed ? 1 : 0);
    return new Sort<>(name.isBlank() ? columns[0] : Choice.of("sort", name, columns), reversed);
  }
}
