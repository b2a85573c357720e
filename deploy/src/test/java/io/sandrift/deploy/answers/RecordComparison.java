package io.sandrift.deploy.answers;

import static java.util.stream.Collectors.toCollection;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares the records of answers with the schemas of their routes.
 *
 * <p>It ignores {@code required}, since a field that every server of this release sends may be
 * {@code Nullable} for the sake of older ones.
 */
final class RecordComparison {

  private static final Set<Class<?>> INTEGERS = Set.of(Integer.class, Long.class, BigInteger.class);

  private final ApiDescription api;
  private final List<String> differences = new ArrayList<>();
  private final Set<Class<?>> reached = new HashSet<>();

  /** Each record with the schemas that it was compared with, so that a recursive one ends. */
  private final Set<List<Object>> compared = new HashSet<>();

  /** The fields that some route describes, each as its record and its name. */
  private final Set<List<Object>> described = new HashSet<>();

  /** What to report about a nullable field, unless another route describes it. */
  private final Map<List<Object>, String> undescribed = new LinkedHashMap<>();

  /**
   * @param roots records that have {@link AnswerOf}
   */
  RecordComparison(ApiDescription api, List<Class<?>> roots) {
    this.api = api;
    for (Class<?> root : roots) {
      for (String route : root.getAnnotation(AnswerOf.class).value()) {
        Map<String, JsonNode> answers = api.answers(route);
        if (answers.isEmpty()) {
          report(route, root.getSimpleName() + " names this route, which has no JSON answer");
        }
        answers.values().forEach(s -> value(route + " ", Json.MAPPER.constructType(root), s));
      }
    }
    undescribed.keySet().removeAll(described);
    differences.addAll(undescribed.values());
  }

  /** One line for each, with the route and the field. */
  List<String> differences() {
    return differences;
  }

  /** The records that are part of some answer. */
  Set<Class<?>> reached() {
    return reached;
  }

  private void value(String place, JavaType type, JsonNode reference) {
    JsonNode schema = api.resolved(reference);
    Class<?> raw = type.getRawClass();
    String expected = api.type(schema);
    if (raw.isEnum()) {
      report(place, raw.getSimpleName() + " is a plain enum, which can't parse a later value");
    } else if (type.isTypeOrSubTypeOf(JsonNode.class) || raw == Object.class) {
      if (!isFreeForm(schema)) {
        report(place, "the record has a " + raw.getSimpleName() + ", but the schema has a type");
      }
    } else if (raw != OpenEnum.class && jsonValue(type) != null) {
      reached.add(raw);
      value(place, jsonValue(type).getType(), schema);
    } else if (!expected.isEmpty() && !expected.equals(jsonType(type))) {
      report(place, "the record has " + raw.getSimpleName() + ", but the schema has " + expected);
    } else if (raw == OpenEnum.class) {
      constants(place, type.containedTypeOrUnknown(0).getRawClass(), schema);
    } else if (type.isMapLikeType()) {
      entries(place, type.getContentType(), schema);
    } else if (type.isContainerType()) {
      value(place + "[]", type.getContentType(), schema.path("items"));
    } else if (raw.isRecord()) {
      fields(place, type, schema);
    } else {
      format(place, raw, schema.path("format").asText());
    }
  }

  private void fields(String place, JavaType record, JsonNode schema) {
    if (!compared.add(List.of(record, schema))) {
      return;
    }
    String prefix = place.endsWith(" ") ? place : place + ".";
    Set<String> names = new HashSet<>();
    for (WrittenField field : WrittenField.of(record, reached)) {
      String at = prefix + field.name();
      if (!names.add(field.name())) {
        report(at, field.origin() + " writes this field a second time");
      }
      JsonNode property = schema.path("properties").path(field.name());
      List<Object> key = List.of(record, field.name());
      String lacking = field.origin() + " is written, but the schema lacks it";
      if (!property.isMissingNode()) {
        described.add(key);
        nulls(at, field, property);
        value(at, field.type(), property);
      } else if (isFreeForm(schema)) {
        value(at, field.type(), property);
      } else if (field.isNullable() && !field.writesNull()) {
        undescribed.putIfAbsent(key, at + ": " + lacking);
      } else {
        report(at, lacking);
      }
    }
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      if (!names.contains(property.getKey())) {
        String owner = record.getRawClass().getSimpleName();
        report(prefix + property.getKey(), "the schema has it, but " + owner + " lacks it");
      }
    }
  }

  private void entries(String place, JavaType content, JsonNode schema) {
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      value(place + "." + property.getKey(), content, property.getValue());
    }
    if (schema.path("additionalProperties").isObject() || !schema.has("properties")) {
      value(place + ".*", content, schema.path("additionalProperties"));
    }
  }

  private void nulls(String place, WrittenField field, JsonNode schema) {
    if (field.writesNull() && !api.allowsNull(schema) && !api.type(schema).isEmpty()) {
      report(place, field.origin() + " writes null, but the schema doesn't allow it");
    } else if (!field.writesNull() && api.allowsNull(schema)) {
      report(place, "the schema allows null, but " + field.origin() + " never writes it");
    }
  }

  private void constants(String place, Class<?> known, JsonNode schema) {
    if (!known.isEnum()) {
      report(place, "the OpenEnum names no enum");
    } else if (schema.has("enum")) {
      Set<String> ofEnum = sorted(Stream.of(known.getEnumConstants()).map(Object::toString));
      Set<String> ofSchema =
          sorted(schema.path("enum").valueStream().filter(v -> !v.isNull()).map(JsonNode::asText));
      if (!ofEnum.equals(ofSchema)) {
        report(place, known.getSimpleName() + " has " + ofEnum + ", but the schema " + ofSchema);
      }
    }
  }

  private void format(String place, Class<?> type, String format) {
    if (format.equals("int64") && boxed(type) == Integer.class) {
      report(place, "the record has an int, but the schema has int64");
    } else if (!format.isEmpty() && !format.equals("date-time") && type == Instant.class) {
      report(place, "the record has an Instant, but the schema has " + format);
    }
  }

  private boolean isFreeForm(JsonNode schema) {
    return List.of("", "object").contains(api.type(schema))
        && !schema.has("properties")
        && !schema.path("additionalProperties").isObject();
  }

  private void report(String place, String difference) {
    differences.add(place.strip() + ": " + difference);
  }

  private static String jsonType(JavaType type) {
    Class<?> raw = boxed(type.getRawClass());
    if (raw == Boolean.class) {
      return "boolean";
    } else if (Number.class.isAssignableFrom(raw)) {
      return INTEGERS.contains(raw) ? "integer" : "number";
    } else if (type.isMapLikeType() || (raw.isRecord() && raw != OpenEnum.class)) {
      return "object";
    }
    return type.isContainerType() ? "array" : "string";
  }

  /** The member that is written instead of the whole value; null if there is none. */
  private static AnnotatedMember jsonValue(JavaType type) {
    return Json.MAPPER.getSerializationConfig().introspect(type).findJsonValueAccessor();
  }

  private static Class<?> boxed(Class<?> type) {
    return type.isPrimitive() ? ClassUtil.wrapperType(type) : type;
  }

  private static Set<String> sorted(Stream<String> texts) {
    return texts.collect(toCollection(TreeSet::new));
  }
}
