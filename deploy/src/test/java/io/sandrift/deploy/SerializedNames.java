package io.sandrift.deploy;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Record components and enum constants become JSON fields, labels and stored values, so renaming
 * one would break stored data or older servers without any compiler error. {@code
 * serialized-names.txt} lists those that must stay. {@link ArchitectureTest} runs this, since
 * importing all classes is slow.
 */
final class SerializedNames {

  private static final Path LIST = Path.of("src", "test", "resources", "serialized-names.txt");

  private SerializedNames() {}

  static void assertAllKept(JavaClasses classes) throws IOException {
    List<Set<String>> types =
        classes.stream()
            .filter(type -> type.isRecord() || type.isEnum())
            .map(SerializedNames::fieldNames)
            .toList();

    assertThat(Files.readAllLines(LIST))
        .hasSizeGreaterThan(200)
        .filteredOn(line -> !line.startsWith("#"))
        .filteredOn(line -> types.stream().noneMatch(names -> hasAll(names, line)))
        .as("lines whose names no record or enum has any more")
        .isEmpty();
  }

  private static boolean hasAll(Set<String> names, String line) {
    return names.containsAll(List.of(line.split(" ")));
  }

  private static Set<String> fieldNames(JavaClass type) {
    return type.getFields().stream().map(JavaField::getName).collect(toSet());
  }
}
