package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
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

  /** A number of bytes; a missing one is zero. */
  public static String size(JsonNode view, String field) {
    return new ByteSize(view.path(field).asLong()).toString();
  }

  /** A number of bytes, or a dash. */
  public static String sizeIfKnown(@Nullable Long bytes) {
    return bytes == null ? "-" : size(bytes);
  }

  /** A number of bytes; a missing one is a dash. */
  public static String sizeIfKnown(JsonNode view, String field) {
    return view.path(field).isNumber() ? size(view, field) : "-";
  }

  /** All texts of a list; a dash for none. */
  public static String joined(List<String> texts, String separator) {
    return texts.isEmpty() ? "-" : String.join(separator, texts);
  }

  /** All texts of an array; a dash for none. */
  public static String joined(JsonNode array, String separator) {
    return array.isEmpty() ? "-" : String.join(separator, texts(array));
  }

  /** The texts of an array, as {@link Words#listed} has them. */
  public static String listed(JsonNode array) {
    return Words.listed(texts(array));
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
