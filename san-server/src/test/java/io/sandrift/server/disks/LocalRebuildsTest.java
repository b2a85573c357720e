package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.Fullness;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D3")
class LocalRebuildsTest {
  private static final ServerId SELF = new ServerId("a");
  private static final ServerId OTHER = new ServerId("b");

  private PartitionState entry = new PartitionState(1, List.of(OTHER, SELF), List.of(OTHER));

  /** 100 bytes are free below 90 %. */
  private List<Fullness> disks = List.of(new Fullness(1000, 800));

  private final LocalRebuilds rebuilds =
      new LocalRebuilds(
          SELF, id -> Optional.of(new PartitionMap(id, 0, List.of(entry, entry))), () -> disks);

  @Test
  void theSpaceThatIsSetAsideIsToldUntilTheCopiesAreInSync() {
    rebuilds.admits(VolumeId.random(), Set.of(0, 1), 40);
    assertThat(rebuilds.arrivingBytes()).isEqualTo(80);
    entry = entry.with(SELF);
    assertThat(rebuilds.arrivingBytes()).isZero();
  }

  @Test
  void roomIsTakenUntilTheCopiesAreInSync() {
    assertThat(rebuilds.admits(VolumeId.random(), Set.of(0, 1), 40)).isTrue();
    assertThat(rebuilds.admits(VolumeId.random(), Set.of(0), 21)).isFalse();
    entry = entry.with(SELF);
    assertThat(rebuilds.admits(VolumeId.random(), Set.of(0), 21)).isTrue();
  }

  @Test
  void aCopyThatFitsOnlyTheSumOfTheDisksIsLeftToOtherServers() {
    disks = List.of(new Fullness(1000, 850), new Fullness(1000, 850));
    assertThat(rebuilds.admits(VolumeId.random(), Set.of(0), 60)).isFalse();
    assertThat(rebuilds.admits(VolumeId.random(), Set.of(0, 1), 50)).isTrue();
  }
}
