package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Compares two JSON objects field by field, so that the audit log can show what a request changed:
 * {@code [{"field":"sizeBytes","from":1,"to":2}]}. The values of secrets are hidden. Does no I/O.
 */
public final class JsonDiff {
  /** The names of fields whose values are never recorded. */
  public static final Pattern SECRET =
      Pattern.compile("secret|token|password", Pattern.CASE_INSENSITIVE);

  private static final int MAX_DIFFERENCES = 50;
  private static final int MAX_CHARACTERS = 300;
  private static final JsonNode ABSENT = JsonNodeFactory.instance.missingNode();

  private final ArrayNode found = JsonNodeFactory.instance.arrayNode();

  private JsonDiff() {}

  /** Compares two objects. A list gives one difference for each removed or added element. */
  public static ArrayNode between(JsonNode before, JsonNode after) {
    JsonDiff differences = new JsonDiff();
    differences.compare("", before, after);
    return differences.found;
  }

  /** Such as {@code size 1GiB -> 2GiB, chap users ann removed}. */
  static String inWords(JsonNode differences) {
    StringJoiner words = new StringJoiner(", ");
    for (JsonNode difference : differences) {
      String field = difference.path("field").asText();
      String from = value(field, difference.path("from"));
      String to = value(field, difference.path("to"));
      String name = name(field);
      if (difference.has("from")) {
        words.add(name + " " + from + (difference.has("to") ? " -> " + to : " removed"));
      } else {
        words.add(name + " " + to);
      }
    }
    return words.toString();
  }

  /** The API's field in the words of the commands and the dashboard. */
  private static String name(String field) {
    return field
        .replaceFirst("^replicas$", "copies")
        .replaceFirst("[bB]ytesPerSecond$", "Throughput")
        .replaceFirst("Bytes$", "")
        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
        .toLowerCase(Locale.ROOT);
  }

  private static String value(String field, JsonNode value) {
    if (value.isObject()) {
      return "[" + inWords(between(ABSENT, value)) + "]";
    }
    boolean isSize =
        field.toLowerCase(Locale.ROOT).contains("bytes")
            && value.canConvertToLong()
            && value.asLong() >= 0;
    if (value.isBoolean()) {
      return value.asBoolean() ? "yes" : "no";
    }
    if (!isSize) {
      return value.asText();
    }
    ByteSize size = new ByteSize(value.asLong());
    return field.endsWith("PerSecond") ? size.perSecond() : size.toString();
  }

  private void compare(String field, JsonNode before, JsonNode after) {
    if (before.isObject() || after.isObject()) {
      Set<String> names = new LinkedHashSet<>();
      before.fieldNames().forEachRemaining(names::add);
      after.fieldNames().forEachRemaining(names::add);
      for (String name : names) {
        compare(field.isEmpty() ? name : field + "." + name, before.path(name), after.path(name));
      }
    } else if (before.isArray() || after.isArray()) {
      without(before, after).forEach(gone -> add(field, gone, ABSENT));
      without(after, before).forEach(come -> add(field, ABSENT, come));
    } else if (!before.asText().equals(after.asText())) {
      add(field, before, after);
    }
  }

  private static Set<JsonNode> without(JsonNode list, JsonNode others) {
    Set<JsonNode> left = new LinkedHashSet<>();
    list.forEach(left::add);
    others.forEach(left::remove);
    return left;
  }

  private void add(String field, JsonNode from, JsonNode to) {
    if (found.size() < MAX_DIFFERENCES) {
      ObjectNode difference = found.addObject().put("field", field);
      if (!from.isMissingNode()) {
        difference.set("from", shown(field, from));
      }
      if (!to.isMissingNode()) {
        difference.set("to", shown(field, to));
      }
    }
  }

  private static JsonNode shown(String field, JsonNode value) {
    if (SECRET.matcher(field).find()) {
      return TextNode.valueOf("(hidden)");
    }
    if (value.isObject()) {
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      value
          .properties()
          .forEach(each -> copy.set(each.getKey(), shown(each.getKey(), each.getValue())));
      return copy;
    }
    return value.isTextual()
        ? TextNode.valueOf(Words.shortened(value.asText(), MAX_CHARACTERS))
        : value;
  }
}
