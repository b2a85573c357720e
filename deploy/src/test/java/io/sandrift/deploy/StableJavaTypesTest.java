package io.sandrift.deploy;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * The Java types that today's manual offers keep their names and their public members, so that
 * programs which follow it keep working. They are listed in {@code stable-java-types.txt}.
 */
class StableJavaTypesTest {

  private static final Path LIST = Path.of("src", "test", "resources", "stable-java-types.txt");

  @TestFactory
  Stream<DynamicTest> aReleasedTypeKeepsItsNameAndMembers() throws IOException {
    Map<String, List<String>> released = released();
    assertThat(released).isNotEmpty();
    return released.keySet().stream()
        .map(name -> DynamicTest.dynamicTest(name, () -> check(name, released.get(name))));
  }

  private static void check(String name, List<String> released) throws ClassNotFoundException {
    Class<?> type = Class.forName(name, false, StableJavaTypesTest.class.getClassLoader());

    assertThat(Modifier.isPublic(type.getModifiers())).as("%s is public", name).isTrue();
    assertThat(members(type)).as(name).containsAll(released);
  }

  private static Map<String, List<String>> released() throws IOException {
    Map<String, List<String>> types = new LinkedHashMap<>();
    List<String> members = new ArrayList<>();
    for (String line : Files.readAllLines(LIST)) {
      if (line.startsWith(" ")) {
        members.add(line.strip());
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        members = new ArrayList<>();
        types.put(line, members);
      }
    }
    return types;
  }

  private static List<String> members(Class<?> type) {
    return Stream.<Member[]>of(type.getFields(), type.getConstructors(), type.getMethods())
        .flatMap(Stream::of)
        .map(StableJavaTypesTest::describe)
        .toList();
  }

  private static String describe(Member member) {
    String prefix = Modifier.isStatic(member.getModifiers()) ? "static " : "";
    if (member instanceof Field field) {
      return prefix + name(field.getType()) + " " + field.getName();
    }
    if (member instanceof Method method) {
      String result = name(method.getReturnType());
      return prefix + result + " " + method.getName() + names(method.getParameterTypes());
    }
    return "new" + names(((Constructor<?>) member).getParameterTypes());
  }

  private static String names(Class<?>[] types) {
    return Stream.of(types).map(StableJavaTypesTest::name).collect(joining(", ", "(", ")"));
  }

  /** Sandrift's types keep their package, because moving one breaks its callers. */
  private static String name(Class<?> type) {
    String name = type.getTypeName();
    return name.startsWith("io.sandrift.")
        ? name.substring("io.sandrift.".length())
        : type.getSimpleName();
  }
}
