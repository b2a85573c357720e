package io.sandrift.volume.api;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.ValueInstantiators;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives a record an empty value for each field that an answer lacks, unless the component is {@code
 * Nullable}. An older server doesn't send the fields that were added later, and a command must
 * still work with it. Jackson itself does this only for numbers and booleans.
 */
final class AbsentFields extends ValueInstantiators.Base {

  @Override
  public ValueInstantiator findValueInstantiator(
      DeserializationConfig config, BeanDescription type, ValueInstantiator usual) {
    return type.isRecordType() && usual instanceof StdValueInstantiator standard
        ? new Filling(standard)
        : usual;
  }

  /** Calls a record's constructor, with empty values instead of the nulls that it doesn't allow. */
  private static final class Filling extends StdValueInstantiator {
    private static final long serialVersionUID = 1;

    Filling(StdValueInstantiator usual) {
      super(usual);
    }

    @Override
    public Object createFromObjectWith(DeserializationContext context, Object[] arguments)
        throws IOException {
      RecordComponent[] components = getValueClass().getRecordComponents();
      for (int i = 0; i < arguments.length; i++) {
        if (arguments[i] == null
            && !components[i].getAnnotatedType().isAnnotationPresent(Nullable.class)) {
          arguments[i] = emptyValue(context, components[i]);
        }
      }
      return super.createFromObjectWith(context, arguments);
    }
  }

  private static Object emptyValue(DeserializationContext context, RecordComponent component)
      throws IOException {
    Class<?> type = component.getType();
    if (type == String.class) {
      return "";
    } else if (type == List.class) {
      return List.of();
    } else if (type == Map.class) {
      return Map.of();
    } else if (type == OpenEnum.class) {
      return new OpenEnum<>("");
    } else if (type.isRecord()) {
      return context.readTreeAsValue(JsonNodeFactory.instance.objectNode(), type);
    }
    // No time is empty, for example, so one that a release adds must be Nullable.
    return context.reportInputMismatch(
        component.getDeclaringRecord(), "the field '%s' is missing", component.getName());
  }
}
