package io.sandrift.volume.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@code @JsonUnwrapped @Nullable} component as null if the answer has none of its fields.
 * Jackson itself always creates the record, so an absent group would look like one of zeros.
 */
final class AbsentGroups extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1;

  @Override
  public @Nullable Object findDeserializer(Annotated member) {
    return member instanceof AnnotatedParameter parameter
            && parameter.hasAnnotation(JsonUnwrapped.class)
            && parameter
                .getDeclaringClass()
                .getRecordComponents()[parameter.getIndex()]
                .getAnnotatedType()
                .isAnnotationPresent(Nullable.class)
        ? new GroupReader(parameter.getType(), NameTransformer.NOP)
        : null;
  }

  /** Reads a group from the fields that the enclosing record doesn't know. */
  private static final class GroupReader extends JsonDeserializer<Object> {
    private final JavaType group;
    private final NameTransformer names;

    GroupReader(JavaType group, NameTransformer names) {
      this.group = group;
      this.names = names;
    }

    @Override
    public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer prefixed) {
      return new GroupReader(group, prefixed);
    }

    @Override
    public @Nullable Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      JsonNode fields = context.readTree(parser);
      if (!hasAny(fields, group, context)) {
        return null;
      }
      try (JsonParser again = fields.traverse(parser.getCodec())) {
        again.nextToken();
        return context
            .findContextualValueDeserializer(group, null)
            .unwrappingDeserializer(names)
            .deserialize(again, context);
      }
    }

    private boolean hasAny(JsonNode fields, JavaType type, DeserializationContext context) {
      for (BeanPropertyDefinition field : context.getConfig().introspect(type).findProperties()) {
        if (field.getPrimaryMember().hasAnnotation(JsonUnwrapped.class)
            ? hasAny(fields, field.getPrimaryType(), context)
            : fields.has(names.transform(field.getName()))) {
          return true;
        }
      }
      return false;
    }
  }
}
