package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.text.Words;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The keys and values that users attach to a volume or a snapshot. Immutable.
 *
 * @param values sorted by key
 */
public record Labels(Map<String, String> values) {
  public static final Labels NONE = new Labels(Map.of());

  /** The field that holds labels, in stored records and in the API. */
  public static final String FIELD = "labels";

  /** The limit for all labels as JSON. Records are read 250 at a time, within a megabyte. */
  static final int MAX_BYTES = 2048;

  private static final Pattern KEY =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._/-]{0,126}[A-Za-z0-9])?");
  private static final Pattern VALUE = Pattern.compile("[A-Za-z0-9._/:@+-]{0,255}");

  /**
   * @throws IllegalArgumentException if a key or a value is invalid, or they are too long together
   */
  public Labels {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
    values.forEach((key, value) -> requireValue(requireKey(key), value));
    int bytes = json(values).toString().length();
    if (bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the labels take %d bytes as JSON, and the limit is %d; remove or shorten some"
              .formatted(bytes, MAX_BYTES));
    }
  }

  /** Reads a JSON object of strings; a missing node gives no labels. */
  public static Labels of(JsonNode object) {
    return NONE.with(object);
  }

  /**
   * These labels after a change.
   *
   * @param changes a JSON object, in which a string sets a label and null removes one
   * @throws IllegalArgumentException if the change or its result is invalid
   */
  public Labels with(JsonNode changes) {
    if (changes.isMissingNode()) {
      return this;
    }
    if (!changes.isObject()) {
      throw new IllegalArgumentException(
          "field 'labels' is no object; expected one such as {\"tier\": \"gold\"}");
    }
    Map<String, String> changed = new TreeMap<>(values);
    for (Map.Entry<String, JsonNode> change : changes.properties()) {
      String key = requireKey(change.getKey());
      if (change.getValue().isNull()) {
        changed.remove(key);
      } else if (change.getValue().isTextual()) {
        changed.put(key, change.getValue().textValue());
      } else {
        throw new IllegalArgumentException(
            "label '" + key + "' has a value that is no string; put it in quotes");
      }
    }
    return new Labels(changed);
  }

  public boolean isEmpty() {
    return values.isEmpty();
  }

  public ObjectNode json() {
    return json(values);
  }

  private static ObjectNode json(Map<String, String> values) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    values.forEach(object::put);
    return object;
  }

  static String requireKey(String key) {
    if (!KEY.matcher(key).matches()) {
      throw new IllegalArgumentException(
          "label key '%s' is not 1 to 128 letters, digits and inner . _ / -, such as tier"
              .formatted(Words.shortened(key, 80)));
    }
    return key;
  }

  static String requireValue(String key, String value) {
    if (!VALUE.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "label '%s' can't be '%s': a value is up to 255 letters, digits and . _ / : @ + -"
              .formatted(key, Words.shortened(value, 80)));
    }
    return value;
  }

  /** As in {@code team=web,tier=gold}. */
  @Override
  public String toString() {
    return values.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }
}
