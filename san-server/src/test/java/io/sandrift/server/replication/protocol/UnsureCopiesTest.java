package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who leads after all copies have lost power, and whether a loss is counted. */
@Tag("S12")
class UnsureCopiesTest {

  private final OnePartitionFixture scene = new OnePartitionFixture(2, SafetyRule.Book.ALL);
  private final long waitMillis = scene.world.unsureWait.toMillis();

  @Test
  void aFlushedCopyLeadsAtOnceAndCountsNoLoss() {
    scene.world.syncsIdleCopies = true;
    scene.write(scene.a);
    scene.flush(scene.a, scene.entry().epoch());
    scene.flush(scene.b, scene.entry().epoch());
    scene.pass(2_000);
    cutBoth(scene);

    scene.b.start();
    scene.pass(2_500);

    assertThat(scene.leading(scene.b)).isNotNull();
    assertThat(scene.entry().losses()).isZero();
  }

  @Test
  void aCopyThatNobodyFlushesBecomesCleanByItself() {
    aCopyIsIdleBeforeAPowerCut(scene);

    assertThat(scene.disk(scene.a).record().isUnsure()).isFalse();
  }

  @Test
  void noCopyBecomesCleanWhileWritesBypassTheReplicas() {
    scene.a.isBypassed = true;

    aCopyIsIdleBeforeAPowerCut(scene);

    assertThat(scene.disk(scene.a).record().isUnsure()).isTrue();
  }

  @Test
  void anUnsureCopyLeadsAfterTheWaitAndCountsALoss() {
    scene.write(scene.a);
    cutBoth(scene);
    scene.b.start();

    scene.pass(waitMillis * 8 / 10);
    assertThat(scene.leading(scene.b)).isNull();

    scene.pass(waitMillis * 3 / 10);
    assertThat(scene.leading(scene.b)).isNotNull();
    assertThat(scene.entry().losses()).isOne();
  }

  @Test
  void anUnsureCopyKeepsWaitingForASureOneThatAnswers() {
    scene.write(scene.a);
    scene.a.isCutFromZooKeeper = true;
    scene.world.ignoresChangesOf = scene.a;
    scene.cutPower(scene.b);
    scene.world.swallows = (to, message) -> message instanceof Message.Open;
    scene.b.start();

    scene.pass(2 * waitMillis);

    assertThat(scene.entry().inSync()).isEqualTo(List.of(scene.a.id, scene.b.id));
  }

  @Test
  void theWaitOfAClosedVolumeBeginsWithTheServersStart() {
    scene.write(scene.a);
    cutBoth(scene);
    scene.b.start();
    scene.b.reopenAfter(scene.replica(scene.b).partition(), waitMillis * SimulatedWorld.MILLI);

    scene.pass(waitMillis + 6_000);

    assertThat(scene.leading(scene.b)).isNotNull();
  }

  @Test
  @Tag("D7")
  void anUnsureCopyKeepsWaitingForAMemberWhoseVolumeIsQueued() {
    scene.write(scene.a);
    scene.world.ignoresChangesOf = scene.a;
    scene.a.queuedUntil = scene.world.now() + 3 * waitMillis * SimulatedWorld.MILLI;
    scene.cutPower(scene.b);
    scene.world.swallows = (to, message) -> message instanceof Message.Open;
    scene.b.start();

    scene.pass(2 * waitMillis);

    assertThat(scene.entry().inSync()).isEqualTo(List.of(scene.a.id, scene.b.id));
  }

  @Test
  void aPowerCutOfOneCopyIsNoLoss() {
    scene.write(scene.a);
    scene.cutPower(scene.a);
    scene.a.start();
    scene.awaitLead(scene.b);
    scene.awaitAllInSync();

    assertThat(scene.entry().losses()).isZero();
  }

  // Scenes for SafetyRuleTest.

  static void allCopiesLoseAWrite(OnePartitionFixture scene) {
    scene.write(scene.a);
    cutBoth(scene);
    scene.a.start();
    scene.b.start();
    scene.pass(5_000);
  }

  static void aCopyIsIdleBeforeAPowerCut(OnePartitionFixture scene) {
    scene.world.syncsIdleCopies = true;
    // Alone it clears no marks, which would sync it too.
    scene.b.kill();
    scene.await(() -> scene.entry().inSync().size() == 1);
    scene.write(scene.a);
    scene.pass(12_000);
    cutBoth(scene);
  }

  static void aWriteMeetsTheSyncOfAnIdleCopy(OnePartitionFixture scene) {
    scene.world.syncsIdleCopies = true;
    scene.await(() -> scene.a.idleSyncs > 0);
    scene.write(scene.a);
    scene.pass(700);
    cutBoth(scene);
  }

  private static void cutBoth(OnePartitionFixture scene) {
    scene.cutPower(scene.a);
    scene.cutPower(scene.b);
  }
}
