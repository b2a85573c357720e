package io.sandrift.deploy;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the commands that read a JSON field by its name. A misspelt name silently reads as 0 or as
 * empty, so commands read the admin API's answers as the records of {@code io.sandrift.volume.api}.
 * {@link ArchitectureTest} runs this, since importing all classes is slow.
 */
final class ReadsByName {

  /** These parse files or the output of other programs. Names begin below {@code io.sandrift}. */
  private static final List<String> OTHER_JSON =
      List.of(
          "deploy.csi.failover.KubernetesClient",
          "deploy.csi.failover.PodFailover",
          "deploy.csi.failover.PodVolumes",
          "deploy.demo.Narrator",
          "deploy.devices.DeviceScan",
          "deploy.devices.DiskLabelReader",
          "deploy.devices.LuksHeader",
          "deploy.images.Checkpoint",
          "deploy.images.export.ExportHeader",
          "deploy.images.format.QemuImg",
          "deploy.local.ServerData");

  /** It refuses a name that its record doesn't have. */
  private static final String CHECKS_NAMES = "volume.cli.Answer";

  /** These still read answers by name. Don't add to them. */
  private static final List<String> UNTYPED_ANSWERS =
      List.of(
          "deploy.csi.controller.VolumeCalls",
          "volume.cli.volume.PropertyOptions",
          "volume.cli.volume.VolumeCreateCommand");

  private static final Set<String> LOOKUPS =
      Set.of("get", "path", "at", "has", "hasNonNull", "optional", "required", "requiredAt");

  private ReadsByName() {}

  static void assertOnlyListedClassesDo(JavaClasses classes) {
    Map<String, String> firstReads = new TreeMap<>();
    classes.that(resideInAnyPackage("io.sandrift.volume.cli..", "io.sandrift.deploy..")).stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(access -> isLookup(access.getTarget()) || passesAName(access))
        .forEach(
            access ->
                firstReads.putIfAbsent(
                    outermost(access.getOriginOwner()), access.getSourceCodeLocation().toString()));
    firstReads.remove(CHECKS_NAMES);
    List<String> listed = Stream.concat(OTHER_JSON.stream(), UNTYPED_ANSWERS.stream()).toList();

    assertThat(firstReads.entrySet())
        .filteredOn(read -> !listed.contains(read.getKey()))
        .as("classes that read a JSON field by name; read a record instead")
        .isEmpty();
    assertThat(listed)
        .filteredOn(name -> !firstReads.containsKey(name))
        .as("classes that no longer read by name; remove them from ReadsByName")
        .isEmpty();
  }

  private static boolean isLookup(CodeUnitAccessTarget method) {
    return method.getOwner().isAssignableTo(JsonNode.class)
        && (LOOKUPS.contains(method.getName()) || method.getName().startsWith("find"))
        && method.getRawParameterTypes().stream().anyMatch(ReadsByName::isName);
  }

  /** Whether it calls a method that takes JSON and then a text, and looks a field up. */
  private static boolean passesAName(JavaCodeUnitAccess<?> access) {
    List<JavaClass> parameters = access.getTarget().getRawParameterTypes();
    return parameters.size() == 2
        && parameters.get(0).isAssignableTo(JsonNode.class)
        && isName(parameters.get(1))
        && access.getTarget().resolveMember().filter(ReadsByName::looksUp).isPresent();
  }

  private static boolean looksUp(JavaCodeUnit method) {
    return method.getMethodCallsFromSelf().stream().anyMatch(call -> isLookup(call.getTarget()));
  }

  private static boolean isName(JavaClass type) {
    return type.isEquivalentTo(String.class) || type.isEquivalentTo(JsonPointer.class);
  }

  private static String outermost(JavaClass type) {
    return type.getName().replaceAll("^io\\.sandrift\\.|\\$.*", "");
  }
}
