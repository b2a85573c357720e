package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A delay that costs no copy by itself costs none during a hand-over either. */
@Tag("D2")
class HandOverTest {

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aPrimaryContinuesWithAllCopiesIfItsReleaseIsLost(int copies) {
    OnePartitionFixture scene = scene(copies);
    scene.world.swallows = (to, message) -> message instanceof Message.Release;

    scene.leading(scene.a).handOver(scene.b.id);

    keepsAllCopies(scene, 8000);
    assertThat(scene.leading(scene.a)).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aPrimaryContinuesWithAllCopiesIfItsSuccessorCantReachZooKeeper(int copies) {
    OnePartitionFixture scene = scene(copies);
    scene.b.isCutFromZooKeeper = true;

    scene.leading(scene.a).handOver(scene.b.id);

    keepsAllCopies(scene, 8000);
    assertThat(scene.leading(scene.a)).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"0, 600", "1, 600", "2, 400", "2, 700"})
  void aShortPauseOfAnyServerDropsNoCopy(int server, int millis) {
    OnePartitionFixture scene = scene(3);
    SimulatedServer paused = scene.world.servers().get(server);

    scene.leading(scene.a).handOver(scene.b.id);
    paused.pause();
    keepsAllCopies(scene, millis);
    paused.resume();

    keepsAllCopies(scene, 8000);
    assertThat(scene.leading(scene.b)).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "3, 0", "3, 2"})
  void aSlowDiskCostsAnUnwrittenPartitionNoCopy(int copies, int slow) {
    OnePartitionFixture scene = scene(copies);
    scene.disk(scene.world.servers().get(slow)).holdsNextAccess = true;

    scene.leading(scene.a).handOver(scene.b.id);

    keepsAllCopies(scene, 30_000);
    assertThat(scene.leading(scene.b)).isNotNull();
  }

  @Test
  void aSuccessorThatIsSlowToOpenIsWaitedFor() {
    OnePartitionFixture scene = scene(2);
    scene.leading(scene.a).handOver(scene.b.id);
    scene.world.swallows = (to, message) -> message instanceof Message.Open;
    scene.await(() -> scene.entry().primary().equals(scene.b.id));
    scene.tellEntry(scene.a);
    scene.pass(900);

    assertThat(scene.replica(scene.a).hasPromised(scene.a.now() + Leases.LEASE_DURATION)).isTrue();
  }

  @Test
  void aSuccessorThatDiesIsNotWaitedForLong() {
    OnePartitionFixture scene = scene(2);
    scene.leading(scene.a).handOver(scene.b.id);
    scene.await(() -> scene.entry().primary().equals(scene.b.id));

    scene.b.kill();
    scene.pass(3000);

    assertThat(scene.leading(scene.a)).isNotNull();
  }

  @Test
  void aFlushDoesNotWaitForTheDiskOfACopyThatWasReplaced() {
    OnePartitionFixture scene = scene(2);
    scene.disk(scene.b).isStuck = true;
    CompletableFuture<RequestOutcome> flush = scene.flush(scene.b, scene.entry().epoch());
    assertThat(flush).isNotDone();

    scene.replica(scene.b).leave("its copy has moved");

    assertThat(flush).isCompletedWithValue(RequestOutcome.MOVED);
  }

  private static OnePartitionFixture scene(int copies) {
    OnePartitionFixture scene = new OnePartitionFixture(copies, SafetyRule.Book.ALL, 0.05);
    scene.world.listsServers = true;
    scene.write(scene.a);
    scene.pass(1000);
    return scene;
  }

  private static void keepsAllCopies(OnePartitionFixture scene, int millis) {
    for (int passed = 0; passed < millis; passed += 10) {
      scene.pass(10);
      assertThat(scene.entry().inSync())
          .as(() -> String.join("\n", scene.world.lines()))
          .hasSameSizeAs(scene.entry().replicas());
    }
  }
}
