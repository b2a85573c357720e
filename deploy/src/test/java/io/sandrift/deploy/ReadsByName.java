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
          "deploy.images.Checkpoint",
          "deploy.images.export.ExportHeader",
          "deploy.images.format.QemuImg",
          "deploy.local.ServerData");

  /** These still read answers by name. Don't add to them. */
  private static final List<String> UNTYPED_ANSWERS =
      List.of(
          "deploy.csi.CheckCommand",
          "deploy.csi.controller.AttachmentCalls",
          "deploy.csi.controller.BlockCalls",
          "deploy.csi.controller.ClusterApiClient",
          "deploy.csi.controller.ListPaging",
          "deploy.csi.controller.SnapshotCalls",
          "deploy.csi.controller.VolumeCalls",
          "deploy.demo.AdminRequests",
          "deploy.demo.TwoSitesScene",
          "deploy.disks.DiskGrowCommand",
          "deploy.disks.DiskRemoval",
          "deploy.disks.DiskReplaceCommand",
          "deploy.disks.LocalDisks",
          "deploy.disks.WipeCheck",
          "deploy.help.CompletionCandidates",
          "deploy.host.AttachCommand",
          "deploy.host.ClusterVolume",
          "deploy.linux.Login",
          "deploy.local.LocalMachine",
          "deploy.machine.SafeRestart",
          "volume.cli.AdminClient",
          "volume.cli.Cells",
          "volume.cli.LabelArguments",
          "volume.cli.ListOptions",
          "volume.cli.MissingServersWarning",
          "volume.cli.OperationWatch",
          "volume.cli.TargetArguments",
          "volume.cli.TimeOfDayOptions",
          "volume.cli.UnusedClassWarning",
          "volume.cli.VolumeAddress",
          "volume.cli.VolumeImports",
          "volume.cli.VolumeSnapshots",
          "volume.cli.Warnings",
          "volume.cli.access.AccessCommand",
          "volume.cli.access.AccessRuleCommand",
          "volume.cli.access.AttachmentCommand",
          "volume.cli.access.AttachmentCreateCommand",
          "volume.cli.access.AttachmentDeleteCommand",
          "volume.cli.access.AttachmentListCommand",
          "volume.cli.access.AttachmentTokenCommand",
          "volume.cli.access.DisconnectOption",
          "volume.cli.backup.BackupExpireCommand",
          "volume.cli.backup.BackupJobCommands",
          "volume.cli.backup.BackupMixin",
          "volume.cli.backup.BackupReportCommands",
          "volume.cli.backup.BackupRestoreCommands",
          "volume.cli.backup.BackupScheduleCommand",
          "volume.cli.backup.BackupTargetCommand",
          "volume.cli.backup.BulkRestore",
          "volume.cli.backup.JobOptions",
          "volume.cli.balance.BalanceStatusCommand",
          "volume.cli.cluster.AuditCommand",
          "volume.cli.cluster.CapacityViews",
          "volume.cli.cluster.ClusterAlertsCommand",
          "volume.cli.cluster.ClusterCapacityCommand",
          "volume.cli.cluster.ClusterMembersCommand",
          "volume.cli.cluster.ClusterRecoverCommand",
          "volume.cli.cluster.ClusterStatusCommand",
          "volume.cli.cluster.ClusterTrendsCommand",
          "volume.cli.cluster.ClusterZonesCommand",
          "volume.cli.cluster.DrainProgress",
          "volume.cli.cluster.LoadViews",
          "volume.cli.cluster.MachineRemoval",
          "volume.cli.cluster.OperationCommand",
          "volume.cli.cluster.ServerListCommand",
          "volume.cli.cluster.ServerMaintenanceCommand",
          "volume.cli.cluster.ServerMayStopCommand",
          "volume.cli.cluster.ServerRemoveCommand",
          "volume.cli.cluster.StopCheck",
          "volume.cli.cluster.StoreScrubCommand",
          "volume.cli.cluster.SupportBundleCommand",
          "volume.cli.disk.DiskCalls",
          "volume.cli.disk.ServerDisks",
          "volume.cli.notify.NotifyListCommand",
          "volume.cli.notify.NotifyTestCommand",
          "volume.cli.notify.SilenceListCommand",
          "volume.cli.repartition.PlanWatch",
          "volume.cli.repartition.RepartitionHistoryCommand",
          "volume.cli.repartition.RepartitionRunCommand",
          "volume.cli.repartition.RepartitionStatusCommand",
          "volume.cli.repartition.RepartitionViews",
          "volume.cli.session.PolicyListCommand",
          "volume.cli.session.PolicySetCommand",
          "volume.cli.session.PolicyShowCommand",
          "volume.cli.session.SessionDisconnectCommand",
          "volume.cli.session.SessionListCommand",
          "volume.cli.session.SessionViews",
          "volume.cli.snapshot.SnapshotChangesCommand",
          "volume.cli.snapshot.SnapshotCreateCommand",
          "volume.cli.snapshot.SnapshotListCommand",
          "volume.cli.snapshot.SnapshotRollbackCommand",
          "volume.cli.snapshot.SnapshotScheduleCommand",
          "volume.cli.snapshot.SnapshotViews",
          "volume.cli.volume.LimitViews",
          "volume.cli.volume.PlacementViews",
          "volume.cli.volume.PropertyOptions",
          "volume.cli.volume.TrashCommand",
          "volume.cli.volume.TrashEmptyCommand",
          "volume.cli.volume.TrashListCommand",
          "volume.cli.volume.VolumeCreateCommand",
          "volume.cli.volume.VolumeDeleteCommand",
          "volume.cli.volume.VolumeLimitCommand",
          "volume.cli.volume.VolumeListCommand",
          "volume.cli.volume.VolumeMapCommand",
          "volume.cli.volume.VolumeRecoverCommand",
          "volume.cli.volume.VolumeRenameCommand",
          "volume.cli.volume.VolumeReplicasCommand",
          "volume.cli.volume.VolumeResizeCommand",
          "volume.cli.volume.VolumeViews",
          "volume.cli.volume.VolumeWhyCommand");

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
