package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.drives.ScriptedDrive;
import io.sandrift.server.store.health.DiskWaits.Wait;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Grain marks are on the heap, and still none is lost. */
@Tag("S11")
class GrainFileTest {
  private static final VolumeId VOLUME = VolumeId.random();

  private final ScriptedDrive files = new ScriptedDrive();
  private ReplicaMetadataStore ledger;

  @BeforeEach
  void markAGrain() throws IOException {

    open();
    Durably.mark(partition(), 300);
  }

  @AfterEach
  void close() {
    ledger.close();
  }

  @Test
  void aKillLeavesTheWholeRegionMarked() throws IOException {
    ledger.close();
    open();
    assertThat(partition().marks().stream().toArray())
        .isEqualTo(IntStream.range(256, 512).toArray());
  }

  @Test
  void aStopLeavesOnlyTheGrain() throws IOException {
    ledger.closeAfterStore();
    open();
    assertThat(partition().marks().stream()).containsExactly(300);
  }

  @Test
  void marksSavedAtAStopDoNotHideLaterMarks() throws IOException {
    ledger.closeAfterStore();
    open();
    Durably.mark(partition(), 301);
    ledger.close();
    open();
    assertThat(partition().marks().stream()).contains(300, 301);
  }

  private void open() throws IOException {
    ledger =
        ReplicaMetadataStore.open(
            files,
            Path.of("ledger"),
            new ReplicaMetadataStore.Store(
                "store", Set.of(VOLUME), () -> true, false, Wait.UNCOUNTED),
            "boot");
  }

  private ReplicaMetadata partition() {
    return ledger.volume(VOLUME, 1).partition(0);
  }
}
