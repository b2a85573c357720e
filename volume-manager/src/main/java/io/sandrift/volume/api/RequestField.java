package io.sandrift.volume.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sandrift.volume.catalog.VolumeProperty;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One component of an {@link ApiRequest}, as its writer, its reader and its description see it. */
public final class RequestField {

  private final RecordComponent component;

  private RequestField(RecordComponent component) {
    this.component = component;
  }

  public static List<RequestField> of(Class<?> request) {
    return Stream.of(request.getRecordComponents()).map(RequestField::new).toList();
  }

  /** The names of all JSON fields that a request may have. */
  public static List<String> names(Class<?> request) {
    List<String> names = new ArrayList<>();
    for (RequestField field : of(request)) {
      if (field.isGroup()) {
        names.addAll(names(field.component.getType()));
      } else if (field.properties().isEmpty()) {
        names.add(field.name());
      } else {
        field.properties().forEach(property -> names.add(property.field()));
      }
    }
    JsonIgnoreProperties ignored = request.getAnnotation(JsonIgnoreProperties.class);
    names.addAll(ignored == null ? List.of() : List.of(ignored.value()));
    return names;
  }

  public RecordComponent component() {
    return component;
  }

  public String name() {
    return component.getName();
  }

  /** Whether it is a record whose fields are the request's own. */
  public boolean isGroup() {
    return component.getAccessor().isAnnotationPresent(JsonUnwrapped.class);
  }

  /** The properties that it may have; empty unless it is {@link PropertyValues}. */
  public List<VolumeProperty> properties() {
    PropertyFields fields = component.getAnnotation(PropertyFields.class);
    return fields == null ? List.of() : fields.value().properties();
  }

  public boolean isNullable() {
    return component.getAnnotatedType().isAnnotationPresent(Nullable.class);
  }

  public boolean isOptional() {
    return component.getType() == Optional.class;
  }

  /** Whether the OpenAPI document tells clients to send it. */
  public boolean isRequired() {
    Schema schema = component.getAnnotation(Schema.class);
    return (schema != null && schema.required())
        || !(isNullable()
            || isOptional()
            || component.getType() == JsonNode.class
            || !byDefault().isMissingNode());
  }

  /** What stands for the field if it is absent; a missing node if nothing does. */
  public JsonNode byDefault() {
    Class<?> type = component.getType();
    Default given = component.getAnnotation(Default.class);
    if (type == boolean.class) {
      return BooleanNode.valueOf(given != null && Boolean.parseBoolean(given.value()));
    }
    if (given != null) {
      return type == String.class
          ? TextNode.valueOf(given.value())
          : LongNode.valueOf(Long.parseLong(given.value()));
    }
    return type == List.class && !isNullable() && !component.isAnnotationPresent(Expected.class)
        ? JsonNodeFactory.instance.arrayNode()
        : MissingNode.getInstance();
  }

  /** Doesn't use a mapper, since that would slow the start of each command. */
  static ObjectNode write(ApiRequest request) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (RequestField field : of(request.getClass())) {
      JsonNode value = json(field.valueIn(request));
      if (field.isGroup() || !field.properties().isEmpty()) {
        object.setAll((ObjectNode) value);
      } else if (!value.isMissingNode()
          && (field.isRequired() || !value.equals(field.byDefault()))) {
        object.set(field.name(), value);
      }
    }
    return object;
  }

  private @Nullable Object valueIn(ApiRequest request) {
    try {
      return component.getAccessor().invoke(request);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the records of requests are public", e);
    }
  }

  private static JsonNode json(@Nullable Object value) {
    if (value == null) {
      return MissingNode.getInstance();
    } else if (value instanceof Optional<?> optional) {
      return json(optional.orElse(null));
    } else if (value instanceof JsonNode node) {
      return node;
    } else if (value instanceof Boolean isOn) {
      return BooleanNode.valueOf(isOn);
    } else if (value instanceof Number number) {
      return LongNode.valueOf(number.longValue());
    } else if (value instanceof PropertyValues properties) {
      return properties.json();
    } else if (value instanceof ApiRequest request) {
      return request.json();
    } else if (value instanceof List<?> list) {
      return JsonNodeFactory.instance
          .arrayNode()
          .addAll(list.stream().map(RequestField::json).toList());
    } else if (value instanceof Map<?, ?> map) {
      ObjectNode object = JsonNodeFactory.instance.objectNode();
      map.forEach((key, element) -> object.set((String) key, json(element)));
      return object;
    }
    return TextNode.valueOf((String) value);
  }
}
