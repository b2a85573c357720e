package io.sandrift.deploy.answers;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.sandrift.load.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A field that Jackson writes for a record, from a component or from a method named like a getter.
 *
 * @param origin the record and its member, such as {@code PairView.name}
 * @param isNullable whether the value, or the unwrapped record that has it, may be null
 * @param writesNull whether null is written, instead of leaving the field out
 */
record WrittenField(
    String name, String origin, JavaType type, boolean isNullable, boolean writesNull) {

  /**
   * Lists a record's fields, including those of its unwrapped components.
   *
   * @param reached gets the record and the unwrapped ones
   */
  static List<WrittenField> of(JavaType record, Set<Class<?>> reached) {
    Class<?> owner = record.getRawClass();
    reached.add(owner);
    BeanDescription bean = Json.MAPPER.getSerializationConfig().introspect(record);
    List<WrittenField> fields = new ArrayList<>();
    for (BeanPropertyDefinition property : bean.findProperties()) {
      AnnotatedMember member = property.getAccessor();
      if (member == null) {
        continue;
      }
      boolean isNullable = isNullable(owner, member.getName());
      JsonUnwrapped unwrapped = member.getAnnotation(JsonUnwrapped.class);
      if (unwrapped == null) {
        JsonInclude.Value inclusion =
            bean.findPropertyInclusion(JsonInclude.Value.empty())
                .withOverrides(property.findInclusion());
        fields.add(
            new WrittenField(
                property.getName(),
                owner.getSimpleName() + "." + member.getName(),
                member.getType(),
                isNullable,
                isNullable && inclusion.getValueInclusion() == JsonInclude.Include.ALWAYS));
      } else {
        of(member.getType(), reached)
            .forEach(inner -> fields.add(inner.within(unwrapped, isNullable)));
      }
    }
    return fields;
  }

  private WrittenField within(JsonUnwrapped group, boolean isGroupNullable) {
    return new WrittenField(
        group.prefix() + name + group.suffix(),
        origin,
        type,
        isNullable || isGroupNullable,
        writesNull);
  }

  private static boolean isNullable(Class<?> record, String member) {
    return Stream.of(record.getDeclaredMethods())
        .filter(method -> method.getName().equals(member) && method.getParameterCount() == 0)
        .anyMatch(method -> method.getAnnotatedReturnType().isAnnotationPresent(Nullable.class));
  }
}
