package io.sandrift.volume.cli;

import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Prints a command's result as a table with aligned columns. Line breaks and control characters in
 * cells are escaped. Used by one thread.
 */
public final class TextTable {

  /** The width within which commands print, unless the user asks for {@code -o wide}. */
  public static final int MAX_WIDTH = 100;

  private static final int MIN_WRAPPED_WIDTH = 30;

  private final List<List<String>> rows = new ArrayList<>();
  private final Set<Integer> hidden = new HashSet<>();
  private final int columns;
  private final boolean headed;
  private boolean wraps;

  private TextTable(int columns, boolean headed) {
    this.columns = columns;
    this.headed = headed;
  }

  /** A table whose first line is these headings. */
  public static TextTable headed(String... headings) {
    TextTable table = new TextTable(headings.length, true);
    table.row(headings);
    return table;
  }

  /** A table of names and their values. */
  public static TextTable ofPairs() {
    return new TextTable(2, false);
  }

  /** Adds a row, as many cells as the table has columns. */
  public TextTable row(String... cells) {
    if (cells.length != columns) {
      throw new IllegalArgumentException(cells.length + " cells, " + columns + " columns");
    }
    rows.add(Arrays.stream(cells).map(ControlCharacters::escapeLine).toList());
    return this;
  }

  /** Leaves out the columns with these headings, unless {@link #wide} is called later. */
  public TextTable onlyIfWide(String... headings) {
    Arrays.stream(headings).map(rows.get(0)::indexOf).forEach(hidden::add);
    return this;
  }

  /** Continues a long last cell on further lines, unless {@link #wide} is called later. */
  public TextTable wrapLastColumn() {
    wraps = true;
    return this;
  }

  /** Shows all columns, and each row on one line. */
  public TextTable wide() {
    wraps = false;
    hidden.clear();
    return this;
  }

  /** How many rows there are below the headings. */
  public int size() {
    return headed ? rows.size() - 1 : rows.size();
  }

  /** Prints all rows, without spaces at their ends. */
  public void print(PrintWriter out) {
    int[] widths = new int[columns];
    for (List<String> row : rows) {
      for (int column = 0; column < columns; column++) {
        widths[column] = Math.max(widths[column], row.get(column).length());
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < columns - 1; column++) {
        if (!hidden.contains(column)) {
          line.append(row.get(column));
          line.append(" ".repeat(widths[column] - row.get(column).length() + 2));
        }
      }
      String last = hidden.contains(columns - 1) ? "" : row.get(columns - 1);
      int width = Math.max(MIN_WRAPPED_WIDTH, MAX_WIDTH - line.length());
      String start = line.toString();
      for (String part : wraps ? LineWrapper.wrap(last, width) : List.of(last)) {
        out.println((start + part).stripTrailing());
        start = " ".repeat(start.length());
      }
    }
    out.flush();
  }
}
