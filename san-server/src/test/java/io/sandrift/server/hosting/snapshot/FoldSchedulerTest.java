package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class FoldSchedulerTest {
  private static final ServerId SELF = new ServerId("a");
  private static final Volume DB =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);

  @Test
  void aFoldThatMeetsAnotherChangeOfTheLineageIsRetried() {
    AtomicInteger attempts = new AtomicInteger();
    FoldScheduler scheduler =
        new FoldScheduler(
            SELF,
            new RolledBackTwice(),
            id -> {
              if (attempts.incrementAndGet() == 1) {
                throw new LineageException(LineageException.Reason.BUSY, "a snapshot is taken");
              }
            });

    scheduler.changed(DB.id());

    await().until(() -> !scheduler.runOnce());
    assertThat(attempts).hasValue(2);
  }

  /** One volume whose first rollback has left a branch that can be folded. */
  private static final class RolledBackTwice implements KnownLineages {
    @Override
    public Lineage lineage(VolumeId id) {
      return new Lineage(
          id,
          1,
          4,
          List.of(new Branch(0, 0, null), new Branch(2, 1, null), new Branch(4, 3, id)),
          List.of(deletedSnapshot(1, 0), deletedSnapshot(3, 2)));
    }

    private static SnapshotPoint deletedSnapshot(long number, long branch) {
      return new SnapshotPoint(
          number,
          branch,
          DB.id(),
          "",
          Instant.EPOCH,
          1 << 20,
          SnapshotPoint.State.NAMELESS,
          false,
          "",
          0);
    }

    @Override
    public Optional<KnownLineage> find(VolumeId id) {
      PartitionMap map = new PartitionMap(id, 0, List.of(PartitionState.first(List.of(SELF))));
      return Optional.of(
          new KnownLineage(LineageSpec.of(DB), PackedMap.of(map), lineage(id), Optional.empty()));
    }

    @Override
    public boolean contains(VolumeId id) {
      return true;
    }

    @Override
    public List<VolumeId> ids() {
      return List.of(DB.id());
    }

    @Override
    public Set<ServerId> holders() {
      return Set.of(SELF);
    }

    @Override
    public void watch(Consumer<VolumeId> listener) {}

    @Override
    public void catchUp() {}
  }
}
