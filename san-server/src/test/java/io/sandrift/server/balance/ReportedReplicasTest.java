package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("D3")
class ReportedReplicasTest {
  private static final ServerId A = OneServer.A;
  private static final ServerId B = OneServer.B;

  @TempDir private Path directory;
  private OneServer server;

  @BeforeEach
  void open() throws Exception {
    server = new OneServer(directory);
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void listsOnlyCopiesInSyncHereAndSaysWhichAreSettled() throws Exception {
    VolumeId db = server.add("db", 3);
    server.write(db, 0);
    server.place(db, 1, List.of(A, B), List.of(A));
    server.place(db, 2, List.of(A, B), List.of(B));

    assertThat(listed(Map.of()))
        .extracting(CopyLoad::partition, CopyLoad::settled)
        .containsExactly(tuple(0, true), tuple(1, false));
  }

  @Test
  void theListIsBoundedAndBeginsWithTheHottest() throws Exception {
    DiskGauge gauge = new DiskGauge(server.disk, List::of);
    VolumeId last = null;
    for (int i = 0; i < 10; i++) {
      last = server.add("v" + i, 32);
      server.write(last, 0);
    }
    gauge.measure(server.allHosted(), any -> true);
    server.write(last, 31);
    gauge.measure(server.allHosted(), any -> true);

    List<CopyLoad> copies = listed(gauge.heats());

    assertThat(copies).hasSizeBetween(80, 96);
    assertThat(copies.get(0).lineage()).isEqualTo(last);
    assertThat(copies.get(0).partition()).isEqualTo(31);
  }

  @Test
  void aVolumeOnTheWrongClassComesBeforeLargerOnes() throws Exception {
    VolumeId large = server.add("large", 1);
    VolumeId pinned = server.add("pinned", 1, "hdd", false);
    server.write(large, 0);
    server.write(large, 1);
    server.write(pinned, 0);

    assertThat(listed(Map.of())).extracting(CopyLoad::lineage).containsExactly(pinned, large);
  }

  @Test
  void theTrashIsNotListed() throws Exception {
    server.write(server.add("old", 2, "", true), 0);

    assertThat(listed(Map.of())).isEmpty();
  }

  @Test
  void aCopyThatHasLeftIsALeftoverOnlyIfItsDataRemain() throws Exception {
    VolumeId db = server.add("db", 3);
    server.write(db, 0);
    server.write(db, 1);
    server.place(db, 1, List.of(B), List.of(B));
    server.place(db, 2, List.of(B), List.of(B));

    assertThat(IntStream.range(0, 3).filter(p -> lists().isOrphaned(leaving(db, p))))
        .containsExactly(1);
  }

  @Test
  void aLeftoverDoesNotMakeTheOtherCopiesLookLarger() throws Exception {
    VolumeId db = server.add("db", 2);
    server.write(db, 0);
    server.write(db, 1);
    server.place(db, 1, List.of(B), List.of(B));
    ReportedReplicas lists = lists();
    lists.discount(List.of(leaving(db, 1)));

    assertThat(lists.of(server.disk, "ssd", Map.of()))
        .extracting(CopyLoad::bytes)
        .containsExactly((long) OneServer.UNIT);
  }

  private static ReplicaMove leaving(VolumeId id, int partition) {
    return OneServer.shift(id, partition, OneServer.HERE, OneServer.THERE, ReplicaMove.Goal.SPACE);
  }

  private ReportedReplicas lists() {
    return new ReportedReplicas(A, server.disks, server);
  }

  private List<CopyLoad> listed(Map<PartitionId, DiskGauge.Heat> heats) {
    return lists().of(server.disk, "ssd", heats);
  }
}
