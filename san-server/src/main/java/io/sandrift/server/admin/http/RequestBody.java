package io.sandrift.server.admin.http;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.audit.JsonDiff;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Gives typed access to the fields of a request's JSON body. A missing field that is required, or a
 * field of the wrong type, throws a {@link Problem} with status 422 that names the field.
 */
public final class RequestBody {

  private static final ObjectMapper JSON = strictMapper();
  private static final int SHOWN = 1000;

  /** Refused requests are audited too. An S3 secret key may contain slashes. */
  private static final Pattern LOGIN_IN_URL = Pattern.compile("://[^\\s\"]{1,300}@");

  private final JsonNode node;

  private RequestBody(JsonNode node) {
    this.node = node;
  }

  /**
   * @throws Problem 400 if the bytes are no JSON object with known fields
   */
  static RequestBody parse(byte[] body, Set<String> fields) {
    JsonNode node;
    try {
      node = JSON.readTree(body);
    } catch (JsonProcessingException e) {
      throw noJson(e);
    } catch (IOException e) {
      // Reading from memory fails only on a bad encoding, and the message quotes some bytes.
      throw new Problem(400, "the body is no valid JSON in UTF-8");
    }
    if (!node.isObject()) {
      throw noObject(fields);
    }
    for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
      requireKnown(names.next(), fields);
    }
    return new RequestBody(node);
  }

  /** Wraps a body that was parsed elsewhere. */
  public static RequestBody of(ObjectNode node) {
    return new RequestBody(node);
  }

  /** Says where the mistake is. The parser's own message quotes the body, and a secret with it. */
  static Problem noJson(JsonProcessingException e) {
    JsonLocation place = e.getLocation();
    return new Problem(
        400,
        "the body is no valid JSON"
            + (place == null
                ? ""
                : "; look at line " + place.getLineNr() + ", column " + place.getColumnNr()));
  }

  static Problem noObject(Set<String> fields) {
    return new Problem(400, "the body is no JSON object; expected one with " + sorted(fields));
  }

  /** Reads the id of a server that a request names. */
  public static ServerId serverId(String name) {
    try {
      return new ServerId(name);
    } catch (IllegalArgumentException e) {
      throw new Problem(422, "'" + Exchange.shortened(name) + "' is no server's id");
    }
  }

  /**
   * Names the unknown field, unless the request takes a secret, which may have been sent as a field
   * name.
   */
  public static void requireKnown(String name, Set<String> fields) {
    if (!fields.contains(name)) {
      boolean takesSecret =
          fields.stream().anyMatch(field -> JsonDiff.SECRET.matcher(field).find());
      throw new Problem(
          400,
          "unknown field"
              + (takesSecret ? "" : " '" + Exchange.shortened(name) + "'")
              + "; expected "
              + (fields.isEmpty() ? "none" : "only " + sorted(fields)));
    }
  }

  /** Whether the field is there, and not null. */
  public boolean has(String field) {
    return node.hasNonNull(field);
  }

  /** All fields as they stand. */
  public JsonNode object() {
    return node;
  }

  /** The field as it stands; a missing node if it isn't there. */
  public JsonNode raw(String field) {
    return node.path(field);
  }

  public String text(String field) {
    JsonNode value = node.path(field);
    if (!value.isTextual()) {
      throw new Problem(422, "field '" + field + "' is missing or no string");
    }
    return value.textValue();
  }

  public String text(String field, String fallback) {
    return node.has(field) ? text(field) : fallback;
  }

  public long integer(String field) {
    JsonNode value = node.path(field);
    if (!value.isIntegralNumber() || !value.canConvertToLong()) {
      throw new Problem(
          422, "field '" + field + "' is missing or no integer from 0 to 9223372036854775807");
    }
    return value.longValue();
  }

  public long integer(String field, long fallback) {
    return node.has(field) ? integer(field) : fallback;
  }

  /** A non-negative integer. */
  public long amount(String field) {
    long value = integer(field);
    if (value < 0) {
      throw new Problem(422, "field '" + field + "' is " + value + "; expected 0 or more");
    }
    return value;
  }

  public long amount(String field, long fallback) {
    return node.has(field) ? amount(field) : fallback;
  }

  public int int32(String field, int fallback) {
    long value = integer(field, fallback);
    if (value != (int) value) {
      throw new Problem(422, "field '" + field + "' is " + value + ", far out of range");
    }
    return (int) value;
  }

  public boolean bool(String field, boolean fallback) {
    if (!node.has(field)) {
      return fallback;
    }
    if (!node.path(field).isBoolean()) {
      throw new Problem(422, "field '" + field + "' is neither true nor false");
    }
    return node.path(field).booleanValue();
  }

  /** A list of strings; empty if the field isn't there. */
  public List<String> texts(String field) {
    List<String> values = new ArrayList<>();
    if (!node.has(field)) {
      return values;
    }
    if (!node.path(field).isArray()) {
      throw new Problem(422, "field '" + field + "' is no list");
    }
    for (JsonNode element : node.path(field)) {
      if (!element.isTextual()) {
        throw new Problem(422, "field '" + field + "' has an element that is no string");
      }
      values.add(element.textValue());
    }
    return values;
  }

  /** The object as text, for people: at most {@link #SHOWN} characters, and no secrets. */
  String shown() {
    ObjectNode copy = node.deepCopy();
    copy.properties()
        .forEach(
            entry -> {
              if (JsonDiff.SECRET.matcher(entry.getKey()).find()) {
                entry.setValue(TextNode.valueOf("(hidden)"));
              }
            });
    String text = LOGIN_IN_URL.matcher(copy.toString()).replaceAll("://(hidden)@");
    return text.length() > SHOWN ? text.substring(0, SHOWN) + "..." : text;
  }

  private static String sorted(Set<String> fields) {
    return String.join(", ", fields.stream().sorted().toList());
  }

  private static ObjectMapper strictMapper() {
    JsonMapper mapper =
        JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    mapper
        .getFactory()
        .setStreamReadConstraints(
            StreamReadConstraints.builder().maxNestingDepth(20).maxNumberLength(100).build());
    return mapper;
  }
}
