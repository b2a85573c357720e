package io.sandrift.server.admin.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.UUID;

/**
 * Adds the required fields that a handwritten example lacks, with empty values. So an example stays
 * valid when its record gets a field.
 */
final class Examples {

  private final JsonNode document;

  /**
   * @param document has all schemas
   */
  Examples(JsonNode document) {
    this.document = document;
  }

  /**
   * @throws IllegalStateException if the example has a field that the schema lacks
   */
  void complete(JsonNode example, JsonNode reference) {
    JsonNode schema = resolved(reference);
    if (example.isArray()) {
      example.forEach(element -> complete(element, schema.path("items")));
    }
    if (!(example instanceof ObjectNode object)) {
      return;
    }
    JsonNode fields = schema.path("properties");
    for (JsonNode required : schema.path("required")) {
      if (!object.has(required.asText())) {
        object.set(required.asText(), emptyValue(resolved(fields.path(required.asText()))));
      }
    }
    object.forEachEntry(
        (name, value) -> {
          if (fields.isObject() && !fields.has(name)) {
            throw new IllegalStateException(
                "an example of " + reference + " has the unknown field " + name);
          }
          complete(
              value, fields.isObject() ? fields.path(name) : schema.path("additionalProperties"));
        });
  }

  private JsonNode resolved(JsonNode schema) {
    if (schema.has("oneOf")) {
      return resolved(schema.path("oneOf").path(0));
    }
    return schema.has("$ref") ? document.at(schema.path("$ref").asText().substring(1)) : schema;
  }

  private static JsonNode emptyValue(JsonNode schema) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    if (schema.has("enum")) {
      return schema.path("enum").path(0);
    }
    return switch (schema.path("type").asText()) {
      case "object" -> json.objectNode();
      case "array" -> json.arrayNode();
      case "boolean" -> json.booleanNode(false);
      case "integer", "number" -> json.numberNode(schema.path("minimum").asLong(0));
      case "string" ->
          json.textNode(
              switch (schema.path("format").asText()) {
                case "date-time" -> Instant.EPOCH.toString();
                case "uuid" -> new UUID(0, 0).toString();
                default -> schema.path("example").asText();
              });
      default -> json.nullNode();
    };
  }
}
