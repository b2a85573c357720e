package io.sandrift.server.replication.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.server.replication.ledger.ReplicaMetadataStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.Superblock;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.health.DiskWaits.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
class DiskTest {
  @TempDir Path directory;

  @Test
  void thePackageCommentShowsExactlyTheTransitions() throws IOException {
    Path sources = Path.of("src/main/java/io/sandrift/server/replication/disks");
    List<String> comment = Files.readAllLines(sources.resolve("package-info.java"));
    for (Disk.State state : Disk.State.values()) {
      String row =
          comment.stream()
              .filter(line -> line.startsWith(" *   " + state + " "))
              .findAny()
              .orElseThrow();

      assertThat(
              Pattern.compile("([A-Z_]{4,})")
                  .matcher(row)
                  .results()
                  .skip(1)
                  .map(name -> Disk.State.valueOf(name.group(1))))
          .containsExactlyInAnyOrderElementsOf(
              Stream.of(Disk.State.values())
                  .filter(next -> next != state && state.mayBecome(next))
                  .toList());
    }
  }

  @Test
  @ExpectedFault("can't become WORKING")
  void aDiskWhoseSyncHasFailedStaysOutOfUse() throws StoreException {
    try (Disk disk = open()) {
      disk.setState(Disk.State.SYNC_FAILED);

      disk.setState(Disk.State.WORKING);

      assertThat(disk.isWorking()).isFalse();
    }
  }

  @Test
  void aDiskThatWasClosedHasLostNothing() throws Exception {
    reportLoss();

    try (Disk disk = open()) {
      assertThat(disk.store().run().hasUnreportedLoss()).isFalse();
    }
  }

  @Test
  void aFailedSyncThatOnlyTheLedgerHasNotedIsALossOfTheStoreToo() throws Exception {
    reportLoss();
    new RunRecord(new SystemFiles(), directory.resolve("run")).noteRunning();
    noteFailedSyncInLedger();

    try (Disk disk = open()) {
      assertThat(disk.store().run().hasUnreportedLoss()).isTrue();
      assertThat(disk.store().run().followsFailedSync()).isTrue();
    }
  }

  @Test
  void aStoreThatHasClosedLosesNothingByTheLedgersLastSync() throws Exception {
    reportLoss();
    noteFailedSyncInLedger();

    try (Disk disk = open()) {
      assertThat(disk.store().run().hasUnreportedLoss()).isFalse();
    }
  }

  private void noteFailedSyncInLedger() throws Exception {
    String id = Superblock.read(directory.resolve("store.json")).id();
    ReplicaMetadataStore.Store failed =
        new ReplicaMetadataStore.Store(id, Set.of(), () -> false, false, Wait.UNCOUNTED);
    ReplicaMetadataStore.open(new SystemFiles(), directory.resolve("ledger"), failed, "").close();
  }

  /** A new disk has no record of a last run, which counts as a loss. */
  private void reportLoss() throws IOException, StoreException {
    try (Disk disk = open()) {
      disk.store().run().noteLossReported();
    }
  }

  private Disk open() throws StoreException {
    return Disk.open(1, directory, StoreOptions.DEFAULT);
  }
}
