package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.health.DiskWaits.Wait;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ledger in a real directory, which is damaged while it is closed. */
@Tag("S11")
class LedgerFilesTest {

  private static final VolumeId VOLUME = VolumeId.random();
  private static final ReplicaRecord RECORD = new ReplicaRecord(7, 5, false);

  @TempDir Path directory;

  @BeforeEach
  void fill() throws IOException {
    try (ReplicaMetadataStore ledger = open()) {
      for (int number = 0; number < 2; number++) {
        Durably.save(partition(ledger, number), RECORD);
        Durably.mark(partition(ledger, number), 300);
      }
      ledger.closeAfterStore();
    }
  }

  @Test
  void thousandsOfRecordsAreReadBack() throws IOException {
    try (ReplicaMetadataStore ledger = open()) {
      LineageMetadata large = ledger.volume(VOLUME, 5000);
      IntStream.range(0, 5000)
          .mapToObj(p -> Durably.saving(large.partition(p), new ReplicaRecord(p + 1, 0, false)))
          .toList()
          .forEach(CompletableFuture::join);
    }
    flip("records.a", 3000 * MirroredTable.ROW_BYTES + 27);

    try (ReplicaMetadataStore ledger = open()) {
      LineageMetadata read = ledger.volume(VOLUME, 5000);
      assertThat(IntStream.range(0, 5000)).allMatch(p -> read.record(p).member() == p + 1);
    }
  }

  @Test
  void damagedCopyIsRepairedFromTheOther() throws IOException {
    for (String copy : List.of(".a", ".b")) {
      flip("records" + copy, MirroredTable.ROW_BYTES + 27);
      Files.delete(directory.resolve("regions" + copy));
      assertThat(records()).containsExactly(RECORD, RECORD);
    }
  }

  @Test
  void recordDamagedInBothFilesCountsAsMissing() throws IOException {
    flip("records.a", MirroredTable.ROW_BYTES + 27);
    flip("records.b", MirroredTable.ROW_BYTES + 27);

    assertThat(records()).containsExactly(ReplicaRecord.NONE, RECORD);
  }

  @Test
  void aDamagedPageCostsItsPartitionAFullCopy() throws IOException {
    flip("pieces", GrainPage.BYTES + 78);

    assertThat(records()).containsExactly(ReplicaMetadataRecovery.MARKS_LOST, RECORD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pieces", "regions.a regions.b"})
  void missingMarksCostAFullCopyWhateverRestarts(String names) throws IOException {
    for (String name : names.split(" ", -1)) {
      Files.delete(directory.resolve(name));
    }
    open().close();

    assertThat(records()).containsOnly(ReplicaMetadataRecovery.MARKS_LOST);
  }

  @Test
  void regionsThatWereCutOffCostAFullCopy() throws IOException {
    for (String name : List.of("regions.a", "regions.b")) {
      Path file = directory.resolve(name);
      Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 2 * MirroredTable.ROW_BYTES));
    }

    assertThat(records()).containsOnly(ReplicaMetadataRecovery.MARKS_LOST);
  }

  @Test
  void anotherStoreHasNoRecords() throws IOException {
    try (ReplicaMetadataStore ledger = open("another", Set.of(VOLUME))) {
      assertThat(partition(ledger, 0).record()).isEqualTo(ReplicaRecord.NONE);
    }
  }

  @Test
  void aVolumeThatTheStoreLacksIsDroppedForGood() throws IOException {
    open("store", Set.of()).close();

    assertThat(records()).containsOnly(ReplicaRecord.NONE);
  }

  @Test
  void aNewerFormatIsRefused() throws IOException {
    try (ReplicaMetadataFiles tables =
        ReplicaMetadataFiles.open(new SystemFiles(), directory, "store")) {
      MirroredTable table = tables.records();
      table.put(0, MirroredTable.content().putInt(2));
      table.commit();
    }

    assertThatThrownBy(this::open).hasMessageContaining("says format 2");
  }

  @Test
  void theFilesGrowForAllPartitionsAndTheLargestVolume() throws IOException {
    int lastGrain = (int) ((1L << 46) / ReplicaMetadata.GRAIN_BYTES / 1024 - 1);
    try (ReplicaMetadataStore ledger = open()) {
      List<CompletableFuture<Boolean>> all = new ArrayList<>();
      for (int number = 2; number < 1024; number++) {
        all.add(Durably.saving(partition(ledger, number), RECORD));
        all.add(Durably.marking(partition(ledger, number), lastGrain - number, 1));
      }
      assertThat(all).allMatch(CompletableFuture::join);
      ledger.closeAfterStore();
    }
    try (ReplicaMetadataStore ledger = open()) {
      for (int number = 2; number < 1024; number += 17) {
        assertThat(partition(ledger, number).record()).isEqualTo(RECORD);
        assertThat(partition(ledger, number).marks().stream()).containsExactly(lastGrain - number);
      }
    }
  }

  private ReplicaMetadataStore open() throws IOException {
    return open("store", Set.of(VOLUME));
  }

  private ReplicaMetadataStore open(String store, Set<VolumeId> volumes) throws IOException {
    return ReplicaMetadataStore.open(
        new SystemFiles(),
        directory,
        new ReplicaMetadataStore.Store(store, volumes, () -> true, false, Wait.UNCOUNTED),
        "boot");
  }

  private static ReplicaMetadata partition(ReplicaMetadataStore ledger, int number) {
    return ledger.volume(VOLUME, 1024).partition(number);
  }

  private List<ReplicaRecord> records() throws IOException {
    try (ReplicaMetadataStore ledger = open()) {
      return List.of(partition(ledger, 0).record(), partition(ledger, 1).record());
    }
  }

  private void flip(String name, int position) throws IOException {
    byte[] bytes = Files.readAllBytes(directory.resolve(name));
    bytes[position] ^= 0x10;
    Files.write(directory.resolve(name), bytes);
  }
}
