package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.server.drives.ScriptedDrive;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.health.DiskWaits.Wait;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeded work, ended at any write or sync, those of a start and a close included. */
@Tag("S11")
class LedgerCrashTest {

  private static final VolumeId VOLUME = new VolumeId(new UUID(0, 1));
  private static final ReplicaMetadataStore.Store STORE =
      new ReplicaMetadataStore.Store("store", Set.of(VOLUME), () -> true, false, Wait.UNCOUNTED);

  @Test
  void nothingThatWasDurableIsLost() {
    Seeds.each(12, seed -> live(new Random(seed)));
  }

  private static void live(Random random) throws IOException {
    ScriptedDrive files = new ScriptedDrive();

    ReplicaMetadataStore.open(files, Path.of("ledger"), STORE, "boot 0").close();
    List<Model> models = List.of(new Model(), new Model(), new Model());
    int boot = 0;
    boolean mayBeInOrder = false;
    boolean hasStoreLostWrites = false;
    for (int run = 0; run < 20; run++) {
      CompletableFuture<Boolean> death =
          files.dieAfter(random.nextInt(random.nextBoolean() ? 30 : 200));
      ReplicaMetadataStore.Store store =
          new ReplicaMetadataStore.Store(
              STORE.id(), STORE.volumes(), () -> true, hasStoreLostWrites, Wait.UNCOUNTED);
      try (ReplicaMetadataStore ledger =
          ReplicaMetadataStore.open(files, Path.of("ledger"), store, "boot " + boot)) {
        hasStoreLostWrites = false;
        models.forEach(model -> model.logged.clear());
        LineageMetadata volume = ledger.volume(VOLUME, models.size());
        for (int number = 0; number < models.size(); number++) {
          models.get(number).checkStart(volume.partition(number));
        }
        for (int step = 0; step < 50 && !death.isDone(); step++) {
          if (random.nextInt(10) == 0) {
            volume.setClean();
            models.forEach(model -> model.isDirty = false);
          }
          if (random.nextInt(3) == 0) {
            ledger.releaseIdleRegions();
          }
          if (random.nextInt(6) == 0) {
            ledger.loggedMarks().save();
            models.forEach(model -> model.written.or(model.logged));
          }
          int number = random.nextInt(models.size());
          models.get(number).step(volume.partition(number), random, death);
        }
        mayBeInOrder = random.nextInt(3) == 0;
        if (mayBeInOrder) {
          models.forEach(model -> model.isDirty = false);
          ledger.closeAfterStore();
        }
      } catch (IOException e) {
        assertThat(death).as("a start fails only when it is cut short: %s", e).isDone();
      }
      if (random.nextBoolean()) {
        files.cutPower(random);
        boot++;
        hasStoreLostWrites |= !mayBeInOrder;
        for (Model model : models) {
          model.mustBeUnsure |= !mayBeInOrder && models.stream().anyMatch(any -> any.isDirty);
        }
      }
    }
  }

  /** What a partition's ledger has promised. */
  private static final class Model {

    final BitSet marked = new BitSet();
    final BitSet young = new BitSet();
    final BitSet written = new BitSet();

    /** Grains for which the write log stands until its checkpoint. */
    final BitSet logged = new BitSet();

    long savedEpoch;
    long sentEpoch;
    boolean mustBeUnsure;

    /** Whether it was written since the volume was last synced. */
    boolean isDirty;

    void checkStart(ReplicaMetadata partition) {
      ReplicaRecord record = partition.record();
      assertThat(record.member()).isBetween(savedEpoch, sentEpoch).isEqualTo(record.cleared());
      if (mustBeUnsure && !record.isNone()) {
        assertThat(record.isUnsure()).as("unsure").isTrue();
      }
      savedEpoch = record.member();
      marked.clear();
      partition.marks().forEachRun(marked::set);
      young.clear();
      young.or(marked);
      assertThat(written.stream().filter(grain -> !marked.get(grain))).as("lost marks").isEmpty();
    }

    void step(ReplicaMetadata partition, Random random, CompletableFuture<Boolean> death) {
      switch (random.nextInt(8)) {
        case 0 -> save(partition, death);
        case 1 -> turn(partition);
        case 2 -> drop(partition);
        case 3 -> {
          for (int left = random.nextInt(2 * ResyncBitmapSegment.STICKY_CLEARINGS);
              left > 0;
              left--) {
            turn(partition);
            drop(partition);
          }
        }
        default -> mark(partition, random);
      }
      assertThat(partition.marks().stream().toArray()).isEqualTo(marked.stream().toArray());
    }

    private void save(ReplicaMetadata partition, CompletableFuture<Boolean> death) {
      sentEpoch++;
      mustBeUnsure = false;
      ReplicaRecord record = new ReplicaRecord(sentEpoch, sentEpoch, false);
      if (Durably.saving(partition, record).applyToEither(death, isSaved -> isSaved).join()) {
        savedEpoch = sentEpoch;
      }
    }

    private void mark(ReplicaMetadata partition, Random random) {
      int first = (1 + random.nextInt(2)) * ResyncBitmapSegment.GRAINS - 400 + random.nextInt(800);
      int count = 1 + random.nextInt(random.nextBoolean() ? 3 : 300);
      if (random.nextInt(8) == 0) {
        count = 1 + random.nextInt(ResyncBitmapSegment.GRAINS); // which uses up the budget
      } else if (random.nextBoolean()) {
        first = random.nextInt(3 * ResyncBitmapSegment.GRAINS);
        count = 1;
      }
      marked.set(first, first + count);
      young.set(first, first + count);
      if (random.nextInt(3) == 0) {
        partition.mark(
            first,
            count,
            (grain, length) -> false,
            random.nextBoolean() ? ReplicaMetadata.Writer.LOGGED : ReplicaMetadata.Writer.CACHED);
        logged.set(first, first + count);
      } else if (Durably.marking(
              partition, first, count, (grain, length) -> grain / length % 3 != 0)
          .join()) {
        written.set(first, first + count);
        isDirty = true;
      }
    }

    private void turn(ReplicaMetadata partition) {
      partition.rotateMarks();
      young.clear();
    }

    private void drop(ReplicaMetadata partition) {
      partition.dropMarks();
      marked.and(young);
      written.and(young);
      logged.and(young);
    }
  }
}
