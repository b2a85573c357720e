package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.ByteSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats fields of an admin API response, such as sizes and lists, as table cells. */
public final class Cells {

  private Cells() {}

  /** A value as text, or a dash. */
  public static String orDash(@Nullable Object value) {
    return value == null ? "-" : value.toString();
  }

  public static String size(long bytes) {
    return new ByteSize(bytes).toString();
  }

  /** A number of bytes, or a dash. */
  public static String sizeIfKnown(@Nullable Long bytes) {
    return bytes == null ? "-" : size(bytes);
  }

  /** All texts of a list; a dash for none. */
  public static String joined(List<String> texts, String separator) {
    return texts.isEmpty() ? "-" : String.join(separator, texts);
  }
}
