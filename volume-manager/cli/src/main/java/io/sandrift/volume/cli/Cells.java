package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.util.List;

/** Formats fields of an admin API response, such as sizes and lists, as table cells. */
public final class Cells {

  private Cells() {}

  /** A number of bytes; a missing one is zero. */
  public static String size(JsonNode view, String field) {
    return new ByteSize(view.path(field).asLong()).toString();
  }

  /** A number of bytes; a missing one is a dash. */
  public static String sizeIfKnown(JsonNode view, String field) {
    return view.path(field).isNumber() ? size(view, field) : "-";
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
