package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cases that random schedules seldom reach or don't check, such as how soon a failure is acted on.
 */
@Tag("S12")
class ReplicaTest {

  private final OnePartitionFixture scene = new OnePartitionFixture(2, SafetyRule.Book.ALL);
  private final SimulatedServer a = scene.a;
  private final SimulatedServer b = scene.b;

  @Test
  void aPrimaryWithoutMarksResumesAtOnceAndKeepsItsSet() {
    scene.pass(5000);
    PartitionState before = scene.entry();

    scene.reopen(b);
    scene.reopen(a);
    scene.pass(500);

    assertThat(scene.leading(a)).isNotNull();
    assertThat(scene.entry()).isEqualTo(before.next(before.inSync()));
  }

  @Test
  void aWriteThatWaitsForTheLinksOfAResumedPrimaryKeepsItsSet() {
    scene.pass(5000);
    scene.reopen(b);
    scene.reopen(a);
    scene.await(() -> scene.leading(a) == null);
    scene.awaitLead(a);

    scene.write(a);

    assertThat(scene.disk(b).value(0)).isEqualTo(1);
    assertThat(scene.entry().inSync()).hasSize(2);
  }

  @Test
  void aReplicaOpenedWithMarksStaysOpenUntilTheyAreCleared() {
    scene.write(a);
    scene.reopen(a);
    scene.reopen(b);
    scene.pass(1000);

    assertThat(scene.replica(a).readiness()).isEqualTo(CloseReadiness.BUSY);

    scene.pass(10_000);
    assertThat(scene.replica(a).readiness()).isEqualTo(CloseReadiness.READY);
  }

  @Test
  void theFirstWriteAfterARestIsClearedOnlyAfterAPause() {
    long pause = scene.replica(a).clearEvery() / SimulatedWorld.MILLI;
    scene.pass(10 * pause);

    scene.write(a);
    scene.pass(pause / 2);
    assertThat(scene.disk(a).isMarked(0)).isTrue();

    scene.pass(pause);
    assertThat(scene.disk(a).isMarked(0)).isFalse();
  }

  @Test
  void twoCopiesWithMarksForAThirdStayOpen() {
    OnePartitionFixture three = new OnePartitionFixture(3, SafetyRule.Book.ALL);
    three.world.servers().get(2).kill();
    three.await(() -> three.entry().inSync().size() == 2);
    three.pass(500);
    three.write(three.a);
    three.pass(5000);

    assertThat(three.replica(three.b).readiness()).isEqualTo(CloseReadiness.BUSY);
  }

  @Test
  void aReopenedSecondaryIsStartingUntilItsPrimaryHasLinkedIt() {
    scene.pass(5000);
    scene.replica(a).pause();
    scene.reopen(b);
    scene.pass(100);
    assertThat(scene.replica(b).isStarting()).isTrue();

    scene.replica(a).resume();
    scene.pass(500);

    assertThat(scene.replica(b).isStarting()).isFalse();
  }

  @Test
  void aPrimaryMarksWhenItSendsAWriteAndWritesOnlyAfterTheAnswer() {
    scene.pass(5000);

    scene.writeAtAllBut(b);

    assertThat(scene.disk(a).marks().contains(0)).isTrue();
    assertThat(scene.disk(a).value(0)).isZero();
  }

  @Test
  void aSecondaryWithAWriteThatTheResumedPrimaryLacksIsTakenOut() {
    OnePartitionFixture three = new OnePartitionFixture(3, SafetyRule.Book.ALL);
    three.pass(5000);
    three.writeAtAllBut(three.world.servers().get(2));
    three.giveUpWrite();
    // The kill comes before the primary's early mark is durable.
    three.disk(three.a).rotateMarks();
    three.disk(three.a).dropMarks();

    three.a.kill();
    three.a.start();
    three.reopen(three.a);
    three.await(() -> three.entry().inSync().size() < 3);

    assertThat(three.entry().inSync()).hasSize(2).doesNotContain(three.b.id);
  }

  @Test
  void aFlushIsAnsweredThoughTheDiskCantEvenRecordItsFailure() {
    scene.disk(b).failsNextSync = true;
    scene.disk(b).failsWhole = true;
    assertThat(scene.flush(b, scene.entry().epoch())).isCompletedWithValue(RequestOutcome.MOVED);
  }

  @Test
  void theFirstSecondaryTakesOverThoughTheOthersClockIsFaster() {
    OnePartitionFixture three = new OnePartitionFixture(3, SafetyRule.Book.ALL, -0.1);
    List<ServerId> set = three.entry().inSync();

    three.tellEntry(three.b);
    three.a.kill();
    three.await(() -> !three.entry().inSync().equals(set));

    assertThat(three.entry().inSync()).isEqualTo(set.subList(1, 3));
  }

  @Test
  void aCopyWhoseSyncFoundNoSpaceTakesOverOnceItHasResyncedAgain() {
    scene.disk(b).failsNextSync = true;
    scene.flush(b, scene.entry().epoch());
    scene.disk(b).syncAgain();
    scene.awaitAllInSync();
    scene.tellEntry(b);

    a.kill();
    scene.pass(3000);

    assertThat(scene.entry().inSync()).containsExactly(b.id);
  }

  @Test
  void aSecondaryWhoseSyncFailsWhileMarksAreClearedIsTakenOut() {
    scene.disk(b).failsNextSync = true;
    scene.write(a);
    scene.pass(3000);
    assertThat(scene.entry().inSync()).containsExactly(a.id);
  }

  @Test
  void primaryWhoseSyncFailsWhileMarksAreClearedHandsOver() {
    scene.disk(a).failsNextSync = true;
    scene.write(a);
    scene.pass(3000);
    assertThat(scene.entry().inSync()).containsExactly(b.id);
  }

  @Test
  void aSecondaryRefusesAFlushThatWasSentBeforeItsPrimaryLed() {
    long before = scene.entry().epoch();
    scene.leading(a).handOver(b.id);
    scene.awaitAllInSync();
    assertThat(scene.flush(a, before)).isCompletedWithValue(RequestOutcome.MOVED);
  }

  @Test
  void aFlushIsNotRepeatedForAResyncThatCompletesAfterItCame() {
    resyncUpToTheLongFlush();
    scene.disk(a).isStuck = true;
    CompletableFuture<RequestOutcome> flush = scene.flush(a, scene.entry().epoch());
    scene.await(() -> scene.entry().inSync().contains(b.id));
    scene.pass(20);
    scene.disk(a).unstick();
    scene.pass(500);
    assertThat(flush).isCompletedWithValue(RequestOutcome.DONE);
  }

  @Test
  void dataCopiedByAResyncAreDurableAtThePrimaryToo() {
    resyncUpToTheLongFlush();
    assertThat(scene.disk(a).valueOnDisk(0)).isEqualTo(1);
  }

  @Test
  void aFailedReadDoesNotBreakOffAResync() {
    resyncUpToTheLongFlush();
    scene.leading(a).readFailed(outcome -> {});
    scene.pass(200);
    assertThat(scene.entry().inSync()).containsExactly(a.id, b.id);
  }

  @Test
  void aSuccessorThatCantReadItsCopyGivesTheLeadBack() {
    scene.write(a);
    scene.disk(b).failsReads = true;

    scene.leading(a).handOver(b.id);
    scene.pass(400);
    scene.leading(b).readFailed(outcome -> {});
    scene.pass(400);

    assertThat(scene.entry().primary()).isEqualTo(a.id);
  }

  @Test
  void aSuccessorThatCantReadAnUnfinishedWritePassesTheLeadOn() {
    OnePartitionFixture three = new OnePartitionFixture(3, SafetyRule.Book.ALL);
    three.write(three.a);
    three.disk(three.b).failsReads = true;

    three.a.kill();
    three.await(() -> three.entry().primary().equals(three.b.id));
    three.pass(400);

    assertThat(three.entry().primary()).isEqualTo(three.world.servers().get(2).id);
  }

  @Test
  void aSuccessorThatFailsWhileItSettlesGivesTheLeadBack() {
    scene.world.swallows = (to, message) -> message instanceof Message.Complete;
    scene.leading(a).handOver(b.id);
    scene.awaitLead(b);
    scene.pass(50);

    scene.leading(b).readFailed(outcome -> {});
    scene.pass(300);

    assertThat(scene.entry().inSync()).containsExactly(a.id);
  }

  @Test
  void aHandOverWaitsForAChangeOfTheEntryThatIsInFlight() {
    scene.leading(a).place(scene.entry().epoch(), List.of(b.id, a.id));
    scene.leading(a).handOver(b.id);
    scene.pass(200);
    assertThat(scene.entry().replicas()).containsExactly(b.id, a.id);
    assertThat(scene.entry().inSync()).containsExactly(b.id, a.id);
  }

  @Test
  void lateFailureOfLostRequestsDoesNotRemoveAReturnedReplica() {
    b.kill();
    scene.pass(5000);
    b.start();
    scene.awaitAllInSync();
    long epoch = scene.entry().epoch();
    scene.pass(5000);
    assertThat(scene.entry().epoch()).isEqualTo(epoch);
  }

  @Test
  void aCompareAndWriteThatOutlivesTwoPrimariesDoesNotMiscompareWithItself() {
    OnePartitionFixture three = new OnePartitionFixture(3, SafetyRule.Book.ALL);
    SimulatedServer c = three.world.servers().get(2);
    long first = three.entry().epoch();
    three.world.swallows = (to, message) -> to == three.b && message instanceof Message.Write;
    three.compareAndWrite(three.a, first);
    three.tellEntry(three.b);
    three.a.kill();
    three.awaitLead(three.b);
    three.b.kill();
    three.awaitLead(c);
    assertThat(three.compareAndWrite(c, first)).isCompletedWithValue(RequestOutcome.UNKNOWN);
  }

  private void resyncUpToTheLongFlush() {
    b.kill();
    scene.await(() -> scene.entry().inSync().size() == 1);
    scene.write(a);
    List<Message> sent = new ArrayList<>();
    scene.world.swallows =
        (to, message) -> {
          sent.add(message);
          return false;
        };
    b.start();
    scene.await(() -> sent.stream().anyMatch(Message.Clear.class::isInstance));
  }
}
