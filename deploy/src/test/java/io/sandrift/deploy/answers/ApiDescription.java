package io.sandrift.deploy.answers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminResource;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The schemas of the admin API's requests and answers, read without starting a server. */
record ApiDescription(JsonNode document) {

  /** The description of all resources among these classes. */
  static ApiDescription of(JavaClasses classes) throws IOException, ReflectiveOperationException {
    return of(
        classes.stream()
            .filter(type -> type.isAssignableTo(AdminResource.class) && !type.isInterface())
            .sorted(Comparator.comparing(JavaClass::getName))
            .<Class<?>>map(JavaClass::reflect)
            .toList());
  }

  /** Merges the resources' parts of the OpenAPI document, as a server does. */
  static ApiDescription of(List<Class<?>> resources)
      throws IOException, ReflectiveOperationException {
    ObjectNode document = read(AdminResource.class, "openapi.json");
    for (Class<?> resource : resources) {
      ObjectNode part = read(resource, resource.getSimpleName() + ".openapi.json");
      if (resource.getMethod("describe", ObjectNode.class).getDeclaringClass() == resource) {
        unwired(resource).describe(part);
      }
      Json.MAPPER.readerForUpdating(document).readValue(part);
    }
    return new ApiDescription(document);
  }

  /**
   * The schemas of a route's JSON answers, by status.
   *
   * @param route as in {@code AnswerOf}; without a status, it means all that tell of success
   */
  Map<String, JsonNode> answers(String route) {
    String[] words = route.split(" ", -1);
    Map<String, JsonNode> answers = new TreeMap<>();
    if (words.length < 2) {
      return answers;
    }
    JsonNode operation =
        document.path("paths").path(words[1]).path(words[0].toLowerCase(Locale.ROOT));
    for (Map.Entry<String, JsonNode> response : operation.path("responses").properties()) {
      String status = response.getKey();
      JsonNode schema = resolved(response.getValue()).at("/content/application~1json/schema");
      if (!schema.isMissingNode() && status.startsWith(words.length > 2 ? words[2] : "2")) {
        answers.put(status, schema);
      }
    }
    return answers;
  }

  /** Follows references, and merges the objects of an {@code allOf} or {@code oneOf} into one. */
  JsonNode resolved(JsonNode schema) {
    if (schema.has("$ref")) {
      return resolved(document.at(schema.path("$ref").asText().substring(1)));
    }
    List<JsonNode> parts = parts(schema);
    parts.removeIf(part -> part.path("type").asText().equals("null"));
    if (parts.isEmpty()) {
      return schema;
    } else if (parts.size() == 1) {
      return resolved(parts.get(0));
    }
    ObjectNode whole = Json.MAPPER.createObjectNode().put("type", "object");
    for (JsonNode part : parts) {
      if (resolved(part).path("properties") instanceof ObjectNode properties) {
        whole.withObject("/properties").setAll(properties);
      }
    }
    return whole;
  }

  /** The JSON type of a value that isn't null; empty if the schema allows any. */
  String type(JsonNode schema) {
    return types(resolved(schema)).stream().filter(t -> !t.equals("null")).findFirst().orElse("");
  }

  boolean allowsNull(JsonNode schema) {
    return types(schema).contains("null")
        || parts(schema).stream().anyMatch(part -> types(part).contains("null"));
  }

  private static List<String> types(JsonNode schema) {
    JsonNode type = schema.path("type");
    return type.isTextual()
        ? List.of(type.asText())
        : type.valueStream().map(JsonNode::asText).toList();
  }

  private static List<JsonNode> parts(JsonNode schema) {
    List<JsonNode> parts = new ArrayList<>();
    schema.path("allOf").forEach(parts::add);
    schema.path("oneOf").forEach(parts::add);
    return parts;
  }

  /** A resource whose arguments are all null, which is enough for it to describe itself. */
  private static AdminResource unwired(Class<?> resource) throws ReflectiveOperationException {
    Constructor<?> constructor = resource.getConstructors()[0];
    return (AdminResource) constructor.newInstance(new Object[constructor.getParameterCount()]);
  }

  private static ObjectNode read(Class<?> beside, String name) throws IOException {
    try (InputStream stream = beside.getResourceAsStream(name)) {
      if (stream == null) {
        throw new IOException("there is no " + name + " beside " + beside.getName());
      }
      return (ObjectNode) Json.MAPPER.readTree(stream);
    }
  }
}
