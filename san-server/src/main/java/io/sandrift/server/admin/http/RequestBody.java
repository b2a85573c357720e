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
import java.util.Iterator;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The JSON object of a request's body, parsed strictly. {@link RequestReader} makes a record of it.
 */
public final class RequestBody {

  private static final ObjectMapper JSON = strictMapper();
  private static final int SHOWN = 1000;

  /** Refused requests are audited too. An S3 secret key may contain slashes. */
  private static final Pattern LOGIN_IN_URL = Pattern.compile("://[^\\s\"]{1,300}@");

  private final ObjectNode node;

  private RequestBody(ObjectNode node) {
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
    if (!(node instanceof ObjectNode object)) {
      throw noObject(fields);
    }
    for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
      requireKnown(names.next(), fields);
    }
    return new RequestBody(object);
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
  static void requireKnown(String name, Set<String> fields) {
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

  /** All fields as they stand. */
  ObjectNode object() {
    return node;
  }

  /**
   * A string that a request needs only in some cases.
   *
   * @throws Problem 422 if it is null
   */
  public static String required(@Nullable String value, String field) {
    if (value == null) {
      throw new Problem(422, "field '" + field + "' is missing or no string");
    }
    return value;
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
