package io.sandrift.server.admin.openapi;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.RequestField;
import io.sandrift.volume.api.Schema;
import io.sandrift.volume.api.volumes.LimitsView;
import io.sandrift.volume.api.volumes.PropertiesView;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the JSON schemas of the admin API's records: of answers as {@link AnswerJson} writes them,
 * and of requests by the rules of {@link ApiRequest}. A schema has its record's name without {@code
 * View}.
 */
final class RecordSchemas {

  static final String PREFIX = "#/components/schemas/";

  /** Their components are properties of volumes, which describe themselves. */
  private static final Set<Class<?>> OF_PROPERTIES = Set.of(PropertiesView.class, LimitsView.class);

  private final RecordSources sources;
  private final Map<String, Class<?>> records = new HashMap<>();
  private final Map<String, ObjectNode> schemas = new TreeMap<>();

  RecordSchemas(RecordSources sources) {
    this.sources = sources;
  }

  /** The schemas of all records that were referred to, by name. */
  Map<String, ObjectNode> all() {
    return schemas;
  }

  /** A reference to a record's schema, which is made if it is the first. */
  ObjectNode reference(Class<?> type) {
    String name = nameOf(type);
    Class<?> namesake = records.putIfAbsent(name, type);
    if (namesake == null) {
      schemas.put(name, object(type));
    } else if (namesake != type) {
      throw new IllegalStateException(
          type + " and " + namesake + " would both have the schema " + name + "; rename one");
    }
    return node().put("$ref", PREFIX + name);
  }

  private static String nameOf(Class<?> type) {
    String name = type.getName().replaceFirst(".*\\.", "").replaceAll("View(?=\\$|$)|\\$", "");
    // A generated Java client has a class Pair of its own, and wouldn't compile.
    return name.equals("Pair") ? "PairedSite" : name;
  }

  private ObjectNode object(Class<?> type) {
    ObjectNode schema = described(node().put("type", "object"), sources.commentOf(type).summary());
    if (!ApiRequest.class.isAssignableFrom(type)) {
      addAnswerFields(type, true, schema);
      return schema;
    }
    addRequestFields(type, schema);
    return type.isAnnotationPresent(JsonIgnoreProperties.class)
        ? schema
        : schema.put("additionalProperties", false);
  }

  /**
   * @param isPresent false for a group of fields that may be absent as a whole
   */
  private void addAnswerFields(Class<?> type, boolean isPresent, ObjectNode schema) {
    for (RecordComponent component : type.getRecordComponents()) {

      Field field = field(component);
      boolean isNullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
      if (field.isAnnotationPresent(JsonUnwrapped.class)) {
        addAnswerFields(component.getType(), isPresent && !isNullable, schema);
        continue;
      }
      JsonInclude include = field.getAnnotation(JsonInclude.class);
      JsonProperty renamed = field.getAnnotation(JsonProperty.class);
      boolean isAlwaysWritten =
          include == null ? !isNullable : include.value() == JsonInclude.Include.ALWAYS;
      ObjectNode value =
          OF_PROPERTIES.contains(type)
              ? propertyNamed(component.getName()).schema()
              : value(component, component.getAnnotatedType(), isNullable && isAlwaysWritten);
      add(
          schema,
          renamed == null || renamed.value().isEmpty() ? component.getName() : renamed.value(),
          value,
          isPresent && isAlwaysWritten);
    }
  }

  private void addRequestFields(Class<?> type, ObjectNode schema) {
    for (RequestField field : RequestField.of(type)) {
      RecordComponent component = field.component();
      if (field.isGroup()) {
        addRequestFields(component.getType(), schema);
      } else if (field.properties().isEmpty()) {
        ObjectNode value =
            value(
                component,
                field.isOptional()
                    ? argument(component.getAnnotatedType(), 0)
                    : component.getAnnotatedType(),
                false);
        // An empty string or list is no value worth showing.
        if (!field.isRequired() && !field.byDefault().asText().isEmpty()) {
          value.set("default", field.byDefault());
        }
        add(schema, field.name(), value, field.isRequired());
      } else {
        boolean isCreation = field.properties().equals(VolumeProperties.ALL);
        boolean isRequired = component.isAnnotationPresent(Schema.class) && field.isRequired();
        field
            .properties()
            .forEach(
                property ->
                    add(
                        schema,
                        property.field(),
                        isCreation ? forCreation(property) : property.schema(),
                        isRequired));
      }
    }
  }

  private static ObjectNode forCreation(VolumeProperty property) {
    return property.byDefault().isEmpty()
        ? property.schema()
        : property
            .schema()
            .put(
                "description",
                "%s. Left out: a clone's is its origin's; otherwise %s"
                    .formatted(property.description(), property.defaultInWords()));
  }

  private static void add(ObjectNode schema, String name, ObjectNode value, boolean isRequired) {
    schema.withObjectProperty("properties").set(name, value);
    if (isRequired) {
      schema.withArrayProperty("required").add(name);
    }
  }

  /**
   * @param isNullWritten whether JSON has a null where the record has one; otherwise the field is
   *     absent
   */
  private ObjectNode value(RecordComponent component, AnnotatedType type, boolean isNullWritten) {
    Schema details = component.getAnnotation(Schema.class);
    ObjectNode schema = ofType(type, details);
    if (component.isAnnotationPresent(NonNegative.class)) {
      schema.put("minimum", 0);
    }
    if (details != null) {
      addFieldDetails(details, schema);
    }
    String comment =
        sources
            .commentOf(component.getDeclaringRecord())
            .components()
            .getOrDefault(component.getName(), "");
    boolean isOmitted = !isNullWritten && type.isAnnotationPresent(Nullable.class);
    return described(
        isNullWritten ? orNull(schema) : schema,
        isOmitted ? comment.replaceAll("\\bnull\\b", "absent") : comment);
  }

  private ObjectNode ofType(AnnotatedType type, @Nullable Schema details) {
    Class<?> raw = raw(type);
    if (raw == List.class) {
      return node().put("type", "array").set("items", element(argument(type, 0), details));
    }
    if (details != null && !details.ref().isEmpty()) {
      return node().put("$ref", PREFIX + details.ref());
    }
    if (raw == Map.class) {
      return node()
          .put("type", "object")
          .set("additionalProperties", element(argument(type, 1), details));
    }
    if (raw == OpenEnum.class) {
      return oneOf(
          Stream.of(raw(argument(type, 0)).getEnumConstants()), node().put("type", "string"));
    }
    if (raw.isRecord()) {
      // A name, such as a server's id, is a record in Java and a string in JSON.
      boolean isName =
          Stream.of(raw.getMethods())
              .anyMatch(method -> method.isAnnotationPresent(JsonValue.class));
      return isName ? scalar(String.class) : reference(raw);
    }
    return details == null ? scalar(raw) : withValueDetails(details, scalar(raw));
  }

  private ObjectNode element(AnnotatedType type, @Nullable Schema details) {
    return type.isAnnotationPresent(Nullable.class)
        ? orNull(ofType(type, details))
        : ofType(type, details);
  }

  private static ObjectNode scalar(Class<?> type) {
    return switch (type.getSimpleName()) {
      case "String" -> node().put("type", "string");
      case "Instant" -> node().put("type", "string").put("format", "date-time");
      case "UUID" -> node().put("type", "string").put("format", "uuid");
      case "boolean", "Boolean" -> node().put("type", "boolean");
      case "int", "Integer" -> node().put("type", "integer");
      case "long", "Long" -> node().put("type", "integer").put("format", "int64");
      case "double", "Double", "Number" -> node().put("type", "number");
      case "JsonNode" -> node().put("additionalProperties", true);
      default -> throw new IllegalStateException("no field of the admin API may be of " + type);
    };
  }

  private static ObjectNode withValueDetails(Schema details, ObjectNode schema) {
    putUnless("", "format", details.format(), schema);
    putUnless("", "pattern", details.pattern(), schema);
    putUnless(Long.MIN_VALUE, "minimum", details.minimum(), schema);
    putUnless(Long.MAX_VALUE, "maximum", details.maximum(), schema);
    putUnless(0, "minLength", details.minLength(), schema);
    putUnless(Integer.MAX_VALUE, "maxLength", details.maxLength(), schema);
    putUnless("", "example", details.example(), schema);
    return oneOf(Stream.of(details.values()), schema);
  }

  private static void addFieldDetails(Schema details, ObjectNode schema) {
    putUnless(0, "minItems", details.minItems(), schema);
    putUnless(Integer.MAX_VALUE, "maxItems", details.maxItems(), schema);
    putUnless(false, "uniqueItems", details.uniqueItems(), schema);
    putUnless(false, "writeOnly", details.writeOnly(), schema);
  }

  private static <T> void putUnless(T unset, String keyword, T value, ObjectNode schema) {
    if (!value.equals(unset)) {
      schema.set(keyword, Json.MAPPER.valueToTree(value));
    }
  }

  private static ObjectNode oneOf(Stream<?> values, ObjectNode schema) {
    values.forEach(value -> schema.withArrayProperty("enum").add(value.toString()));
    return schema;
  }

  private static ObjectNode orNull(ObjectNode schema) {
    if (schema.has("$ref")) {
      return node().set("oneOf", schema.arrayNode().add(schema).add(node().put("type", "null")));
    }
    return schema.set("type", schema.arrayNode().add(schema.path("type")).add("null"));
  }

  private static ObjectNode described(ObjectNode schema, String text) {
    return text.isEmpty() ? schema : schema.put("description", text);
  }

  private static VolumeProperty propertyNamed(String name) {
    return VolumeProperties.ALL.stream()
        .filter(each -> each.field().equals(name))
        .findAny()
        .orElseThrow();
  }

  private static Field field(RecordComponent component) {
    try {
      return component.getDeclaringRecord().getDeclaredField(component.getName());
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("each component has a field", e);
    }
  }

  private static Class<?> raw(AnnotatedType type) {
    return (Class<?>)
        (type.getType() instanceof ParameterizedType generic
            ? generic.getRawType()
            : type.getType());
  }

  private static AnnotatedType argument(AnnotatedType type, int index) {
    return ((AnnotatedParameterizedType) type).getAnnotatedActualTypeArguments()[index];
  }

  private static ObjectNode node() {
    return JsonNodeFactory.instance.objectNode();
  }
}
