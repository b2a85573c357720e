package io.sandrift.server.hosting.idle;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.OneDisk;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.partition.PackedMap;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class LocalReplicaCheckTest {

  @TempDir Path directory;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
    # case at a,                   replicas, present, last in sync, unsure, usable, needs work
    a whole copy,                  ab, ab, 5, false, true,  false
    a new disk,                    ab, ab, 0, false, false, true
    a power cut,                   ab, ab, 5, true,  true,  true
    a power cut and b is away,     ab, a,  5, true,  false, false
    a copy dropped meanwhile,      bc, ab, 3, false, true,  true
    """)
  void theLedgerIsHeldAgainstTheMap(
      String name,
      String replicas,
      String present,
      long lastInSync,
      boolean isUnsure,
      boolean isUsable,
      boolean needsWork)
      throws Exception {
    PackedMap map = PlacementNeedsTest.map(replicas, replicas);
    try (Disk disk = Disk.open(Disk.FIRST, directory, StoreOptions.DEFAULT)) {
      disk.ledger()
          .volume(map.volume(), 1)
          .partition(0)
          .save(new ReplicaRecord(lastInSync, 0, isUnsure), () -> {});
      disk.ledger().pack(map.volume());

      LocalReplicaCheck.Finding found =
          new LocalReplicaCheck(new ServerId("a"), OneDisk.of(new ServerId("a"), disk))
              .examine(map, false, PlacementNeedsTest.ids(present)::contains, false);

      assertThat(found).isEqualTo(new LocalReplicaCheck.Finding(isUsable, needsWork, false));
    }
  }
}
