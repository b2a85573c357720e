package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damaged blocks are repaired from other replicas, and no replica falls out of sync for that. */
@Tag("S12")
class RangeRepairTest {
  private final OnePartitionFixture scene = new OnePartitionFixture(3, SafetyRule.Book.ALL);
  private final SimulatedServer a = scene.a;
  private final SimulatedServer b = scene.b;
  private final SimulatedServer c = scene.world.servers().get(2);
  private final PartitionState entry = scene.entry();

  @Test
  void lastGoodReplicaRepairsTheOthers() {
    scene.write(a);
    rot(a, b);

    assertThat(repair()).isCompletedWithValue(RequestOutcome.DONE);

    assertThat(List.of(a, b)).allMatch(server -> scene.disk(server).rotten.isEmpty());
    assertThat(scene.entry()).isEqualTo(entry);
  }

  @Test
  void rangeLostInAllReplicasFailsWithoutATakeover() {
    rot(a, b, c);

    assertThat(repair()).isCompletedWithValue(RequestOutcome.FAILED);
    assertThat(scene.entry()).isEqualTo(entry);
  }

  @Test
  void nothingCountsAsLostWhileAMemberCouldNotTell() {
    rot(a, b);
    scene.disk(c).failsReads = true;

    assertThat(repair()).isCompletedWithValue(RequestOutcome.BUSY);
  }

  @Test
  void writeThatMayStillVanishRepairsNothing() {
    rot(a);
    scene.writeAtAllBut(c);

    assertThat(repair()).isNotDone();
    assertThat(scene.disk(a).value(0)).isZero();
  }

  @Test
  void compareAndWriteComparesWithTheRepairedData() {
    rot(a);

    assertThat(scene.compareAndWrite(a, entry.epoch())).isCompletedWithValue(RequestOutcome.DONE);
  }

  private void rot(SimulatedServer... servers) {
    List.of(servers).forEach(server -> scene.disk(server).rotten.set(0));
  }

  private CompletableFuture<RequestOutcome> repair() {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    scene.leading(a).repair(SimulatedCopy.range(0, 1), 0, outcome::complete);
    scene.pass(100);
    return outcome;
  }
}
