package io.sandrift.deploy;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Finds the server's callbacks that are set after construction: fields of an interface type that a
 * method sets from its parameter. A forgotten call would leave such a field at its default, and
 * nothing would fail. {@link ArchitectureTest} runs this, since importing all classes is slow.
 */
final class LateCallbacks {

  /** These are the state of one request or step. Names begin below {@code io.sandrift.server}. */
  private static final List<String> OF_ONE_REQUEST =
      List.of(
          "block.NexusGate.whenQuiet",
          "iscsi.session.Task.awaited",
          "replication.ReplicatedPartition.whenDrained",
          "replication.protocol.DurableWrite.reply",
          "replication.protocol.ReplicatedWrites$InFlightWrite.prepared",
          "replication.protocol.UnfinishedWrites$Received.whenStored",
          "scsi.sbc.LbaStatus.listener",
          "scsi.sbc.SteppedWork.listener");

  /** These change while the server runs, as volumes, logins, limits and disk moves come and go. */
  private static final List<String> OF_ONE_OPENING =
      List.of(
          "block.NexusGate.onFenced",
          "block.NexusGates.logins",
          "iscsi.session.Session.device",
          "iscsi.session.Session.volumeLimit",
          "replication.disks.DiskRouter.listener",
          "replication.reconcile.WatchedLineage.hosted",
          "scsi.unit.SharedUnit.nexuses",
          "store.request.StoreWrites.writeListener");

  /**
   * A disk's ledger opens after its store, and disks are added while the server runs. Without the
   * ledger's marks, the log takes no write and retires no record.
   */
  private static final List<String> OF_ONE_DISK = List.of("store.logged.StoreLog.marks");

  private LateCallbacks() {}

  static void assertOnlyListedFieldsAre(JavaClasses classes) {
    List<String> found =
        classes.that(resideInAPackage("io.sandrift.server..")).stream()
            .flatMap(type -> type.getFields().stream())
            .filter(field -> isCallback(field.getRawType()) && isSetLate(field))
            .map(field -> field.getFullName().substring("io.sandrift.server.".length()))
            .toList();

    assertThat(found)
        .as(
            "callbacks that are set late; pass them to the constructor, through node.LateParts if there is a cycle")
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(OF_ONE_REQUEST, OF_ONE_OPENING, OF_ONE_DISK).flatMap(List::stream).toList());
  }

  /** Collections, futures and sealed interfaces are data. */
  private static boolean isCallback(JavaClass type) {
    return type.isInterface()
        && !type.reflect().isSealed()
        && Stream.of(Collection.class, Map.class, Future.class).noneMatch(type::isAssignableTo);
  }

  private static boolean isSetLate(JavaField field) {
    return !field.getModifiers().contains(JavaModifier.FINAL)
        && field.getAccessesToSelf().stream()
            .filter(access -> access.getAccessType() == JavaFieldAccess.AccessType.SET)
            .map(JavaFieldAccess::getOrigin)
            .filter(origin -> !origin.isConstructor())
            .flatMap(origin -> origin.getRawParameterTypes().stream())
            .anyMatch(parameter -> parameter.isAssignableTo(field.getRawType().getName()));
  }
}
