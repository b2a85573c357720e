package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.node.member.DiskKeyRotation;
import io.sandrift.volume.api.disks.DiskKeyView;
import io.sandrift.volume.api.disks.DiskKeyView.Server;
import io.sandrift.volume.api.disks.Drive;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DiskKeyStatusTest {
  private static final SortedMap<String, List<String>> ENCRYPTED =
      new TreeMap<>(Map.of("a", List.of("d1"), "b", List.of("d1", "d2")));

  @Test
  void aRotationWaitsForServersThatHaveYetToJoinAgainButNotForWitnessesOrRemovedOnes() {
    List<Machine> machines =
        List.of(
            new Machine(1, "a", "192.0.2.1", "", false, "", false),
            new Machine(2, "witness", "192.0.2.2", "", true, "", false));
    DiskList.Entry disk =
        new DiskList.Entry(
            1,
            new UUID(0, 1),
            "d1",
            "/srv/sandrift/d1",
            DiskList.Use.ACTIVE,
            null,
            List.of(new Drive("/dev/sdb", "", "", "", true)),
            false,
            Map.of(),
            Map.of(),
            false);
    DiskList list = new DiskList(List.of(disk), 2);

    assertThat(
            DiskKeyStatus.encryptedDisks(
                machines,
                Map.of("away", list, "removed", list),
                server -> server.value().equals("removed")))
        .isEqualTo(Map.of("a", List.of(), "away", List.of("d1")));
  }

  @Test
  void allDisksOfAnUncheckedServerCountAsOld() {
    assertThat(view(Map.of("a", Set.of()), null).servers())
        .containsExactly(
            new Server("a", true, List.of()), new Server("b", false, List.of("d1", "d2")));
  }

  @Test
  void aRotationIsUnfinishedWhileTheClusterStoresTheOldKey() {
    DiskKeyView view = view(Map.of("a", Set.of(), "b", Set.of()), null);

    assertThat(view.needsAction()).isTrue();
    assertThat(view.summary()).contains("still stores the old one");
  }

  @Test
  void aFinishedRotationNeedsActionOnlyIfAnOldDiskHasArrived() {
    assertThat(view(Map.of(), Instant.EPOCH).needsAction()).isFalse();
    assertThat(view(Map.of("b", Set.of("d2")), Instant.EPOCH).needsAction()).isTrue();
  }

  private static DiskKeyView view(Map<String, Set<String>> reports, Instant finishedAt) {
    return DiskKeyStatus.view(
        new DiskKeyRotation(1, "new", Instant.EPOCH, true, finishedAt, Set.of(), reports),
        ENCRYPTED);
  }
}
