package io.sandrift.deploy;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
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
 * Finds the classes of the server and the commands that read a JSON field by its name. A misspelt
 * name silently reads as 0 or as empty, so the admin API's requests and answers are read as the
 * records of {@code io.sandrift.volume.api}. {@link ArchitectureTest} runs this, since importing
 * all classes is slow.
 */
final class ReadsByName {

  /**
   * These parse stored data, audit entries, other protocols or the output of other programs. Names
   * begin below {@code io.sandrift}.
   */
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
          "deploy.local.ServerData",
          "server.disks.drive.Drives",
          "server.disks.drive.SmartReport",
          "server.iscsi.access.ImportMarks",
          "server.mirroring.link.LinkClient",
          "server.mirroring.link.Offer",
          "server.monitoring.alert.AlertState",
          "server.monitoring.alert.Alerts",
          "server.monitoring.audit.AuditFiles",
          "server.monitoring.audit.AuditJson",
          "server.monitoring.audit.AuditKind",
          "server.monitoring.audit.AuditQuery",
          "server.monitoring.audit.JsonDiff",
          "server.monitoring.audit.forward.RefusedEntries",
          "server.monitoring.notify.transport.AuditMessages",
          "server.monitoring.notify.transport.AuditReceipts",
          "server.net.peer.GreetingJson",
          "server.net.peer.HelloFrame",
          "server.net.peer.WelcomeFrame",
          "server.node.member.JoinRequestHandler",
          "server.node.setup.DataDirectory",
          "server.recovery.rebuild.CatalogDraft",
          "server.replication.repartition.PlanInputs");

  /** These work on any request or answer, or on the OpenAPI document. */
  private static final List<String> GENERIC =
      List.of(
          "server.admin.http.OpenApi",
          "server.admin.http.PlanBody",
          "server.admin.http.RequestReader",
          "server.admin.http.RouteTitles",
          "server.admin.http.ScopeCheck",
          "volume.cli.Answer");

  private static final Set<String> LOOKUPS =
      Set.of("get", "path", "at", "has", "hasNonNull", "optional", "required", "requiredAt");

  private ReadsByName() {}

  static void assertOnlyListedClassesDo(JavaClasses classes) {
    Map<String, String> firstReads = new TreeMap<>();
    classes
        .that(
            resideInAnyPackage(
                    "io.sandrift.volume.cli..", "io.sandrift.deploy..", "io.sandrift.server..")
                .and(resideOutsideOfPackage("io.sandrift.server.admin.openapi")))
        .stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(access -> isLookup(access.getTarget()) || passesAName(access))
        .forEach(
            access ->
                firstReads.putIfAbsent(
                    outermost(access.getOriginOwner()), access.getSourceCodeLocation().toString()));

    List<String> listed = Stream.concat(OTHER_JSON.stream(), GENERIC.stream()).toList();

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
