package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.Expected;
import io.sandrift.volume.api.NonNegative;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.RequestField;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns the JSON of a request into its record, by the rules of {@link ApiRequest}. Jackson would
 * convert between types, and couldn't tell an absent field from a null one.
 */
final class RequestReader {

  private RequestReader() {}

  /**
   * @param object has no unknown fields
   * @throws Problem 422 naming a field that is missing or of another type; 400 if an object inside
   *     has an unknown field
   */
  static <T> T read(ObjectNode object, Class<T> type) {
    List<RequestField> fields = RequestField.of(type);
    Class<?>[] types =
        fields.stream().map(field -> field.component().getType()).toArray(Class<?>[]::new);
    Object[] values = fields.stream().map(field -> value(object, field)).toArray();
    try {
      return type.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the records of requests are public, and check nothing", e);
    }
  }

  private static @Nullable Object value(ObjectNode object, RequestField field) {
    RecordComponent component = field.component();
    if (field.isGroup()) {
      return read(object, component.getType());
    }
    if (!field.properties().isEmpty()) {
      return PropertyValues.of(field.properties(), object);
    }
    JsonNode value = object.has(field.name()) ? object.get(field.name()) : field.byDefault();
    if (field.isNullable() && (value.isMissingNode() || value.isNull())) {
      return null;
    }
    if (field.isOptional()) {
      return value.isMissingNode()
          ? Optional.empty()
          : Optional.of(
              convert(value, argument(component.getGenericType(), 0), component, field.name()));
    }
    if (value.isMissingNode() && component.isAnnotationPresent(Expected.class)) {
      throw refusal(component, field.name(), "is missing");
    }
    return convert(value, component.getGenericType(), component, field.name());
  }

  /**
   * @param name the component's, or the key in its map
   */
  private static Object convert(JsonNode value, Type type, RecordComponent component, String name) {
    Class<?> raw =
        (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    if (raw == JsonNode.class) {
      return value;
    } else if (raw == String.class) {
      return RequestBody.required(value.textValue(), name);
    } else if (raw == boolean.class || raw == Boolean.class) {
      return bool(value, name);
    } else if (raw == long.class || raw == Long.class) {
      return integer(value, name, component.isAnnotationPresent(NonNegative.class));
    } else if (raw == int.class) {
      return int32(value, name);
    } else if (raw == List.class) {
      return list(value, argument(type, 0), component, name);
    } else if (raw == Map.class) {
      return map(value, argument(type, 1), component);
    }
    if (!(value instanceof ObjectNode object)) {
      throw refusal(raw, name, "has an element that is no object");
    }
    Set<String> known = Set.copyOf(RequestField.names(raw));
    object.fieldNames().forEachRemaining(field -> RequestBody.requireKnown(field, known));
    return read(object, raw);
  }

  private static boolean bool(JsonNode value, String name) {
    if (!value.isBoolean()) {
      throw refusal(name, "is neither true nor false");
    }
    return value.booleanValue();
  }

  private static long integer(JsonNode value, String name, boolean isAmount) {
    if (!value.isIntegralNumber() || !value.canConvertToLong()) {
      throw refusal(name, "is missing or no integer from 0 to " + Long.MAX_VALUE);
    }
    if (isAmount && value.longValue() < 0) {
      throw refusal(name, "is " + value + "; expected 0 or more");
    }
    return value.longValue();
  }

  private static int int32(JsonNode value, String name) {
    long number = integer(value, name, false);
    if (number != (int) number) {
      throw refusal(name, "is " + number + ", far out of range");
    }
    return (int) number;
  }

  private static List<Object> list(
      JsonNode value, Type elements, RecordComponent component, String name) {
    if (!value.isArray()) {
      throw component.getType() == Map.class
          ? refusal(name, "is no list")
          : refusal(component, name, "is no list");
    }
    if (elements == String.class && !value.valueStream().allMatch(JsonNode::isTextual)) {
      throw refusal(name, "has an element that is no string");
    }
    return value.valueStream().map(element -> convert(element, elements, component, name)).toList();
  }

  /** A map of strings takes numbers too, as the parameters of a policy are. */
  private static Map<String, Object> map(JsonNode value, Type elements, RecordComponent component) {
    if (!value.isObject()) {
      throw refusal(component, component.getName(), "is no object");
    }
    Map<String, Object> map = new LinkedHashMap<>();
    value.forEachEntry(
        (key, element) ->
            map.put(
                key,
                elements == String.class
                    ? element.asText()
                    : convert(element, elements, component, key)));
    return map;
  }

  private static Type argument(Type type, int index) {
    return ((ParameterizedType) type).getActualTypeArguments()[index];
  }

  private static Problem refusal(AnnotatedElement declared, String name, String usual) {
    Expected expected = declared.getAnnotation(Expected.class);
    return expected == null ? refusal(name, usual) : new Problem(422, expected.value());
  }

  private static Problem refusal(String name, String what) {
    return new Problem(422, "field '" + name + "' " + what);
  }
}
