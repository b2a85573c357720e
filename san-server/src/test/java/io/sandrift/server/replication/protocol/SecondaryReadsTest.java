package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.DeadlineGate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a secondary answers reads. The static methods are scenes of {@link SafetyRuleTest}. */
@Tag("S12")
class SecondaryReadsTest {

  private final OnePartitionFixture scene = new OnePartitionFixture(2, SafetyRule.Book.ALL);

  @Test
  void oneLeaseServesManyReads() {
    List<Message> questions = questionsIn(scene);

    for (int i = 0; i < 10; i++) {
      assertThat(scene.readAsSecondary(scene.b)).isCompletedWithValue(RequestOutcome.DONE);
    }

    assertThat(questions).hasSize(1);
  }

  @Test
  void aFailedWriteIsHeldBackForAsLongAsAReadLeaseCanLast() {
    assertThat(DeadlineGate.READ_LEASE_NANOS).isGreaterThanOrEqualTo(Leases.PROMISE_DURATION);
  }

  @Test
  void withoutLeasesThePrimaryConfirmsEachRead() {
    OnePartitionFixture virtual = OnePartitionFixture.withoutLeases(SafetyRule.Book.ALL);
    List<Message> questions = questionsIn(virtual);

    for (int i = 0; i < 10; i++) {
      assertThat(virtual.readAsSecondary(virtual.b)).isCompletedWithValue(RequestOutcome.DONE);
    }

    assertThat(questions).hasSize(10);
  }

  @Test
  void aWrittenRangeIsReadAgainOnceThePrimaryReportsItFinished() {
    scene.write(scene.a);
    assertThat(scene.readAsSecondary(scene.b)).isCompletedWithValue(RequestOutcome.MOVED);

    askPrimary(scene, scene.b);

    assertThat(scene.readAsSecondary(scene.b)).isCompletedWithValue(RequestOutcome.DONE);
  }

  @Test
  void aPrimaryWithAnAbandonedWriteRefuses() {
    scene.a.hasAbandonedWrites = true;

    assertThat(scene.readAsSecondary(scene.b)).isCompletedWithValue(RequestOutcome.MOVED);
  }

  @Test
  void aReadThatWaitsForADeadPrimaryEndsWithTheTakeover() {
    scene.world.swallows = (to, message) -> message instanceof Message.AskReadLease;
    CompletableFuture<RequestOutcome> read = scene.readAsSecondary(scene.b);

    scene.a.kill();
    scene.awaitLead(scene.b);

    assertThat(read).isCompletedWithValue(RequestOutcome.MOVED);
  }

  @Test
  void aReaderThatClosesDoesNotDelayWrites() {
    scene.readAsSecondary(scene.b);

    scene.b.reopenAfter(scene.replica(scene.b).partition(), 5 * SimulatedWorld.SECOND);
    scene.write(scene.a);
    scene.pass(100);

    assertThat(scene.entry().inSync()).containsExactly(scene.a.id);
  }

  @Test
  void aReaderThatGivesNoLeasesIsSoonTakenOut() {
    scene.readAsSecondary(scene.b);
    scene.world.swallows = (to, message) -> to == scene.b && message instanceof Message.AskLease;

    while (scene.leading(scene.a).mayAnswer()) {
      askPrimary(scene, scene.b);
    }
    scene.pass(600);

    assertThat(scene.entry().inSync()).containsExactly(scene.a.id);
  }

  @Test
  void aHandoverWithoutReadersWaitsForASilentMemberNoLongerThanAWriteWould() {
    OnePartitionFixture three = new OnePartitionFixture(3, SafetyRule.Book.ALL);
    three.isolate(third(three));

    three.leading(three.a).handOver(three.b.id);
    three.pass(1250);

    assertThat(three.entry().primary()).isEqualTo(three.b.id);
  }

  static void aReaderIsCutOff(OnePartitionFixture scene) {
    scene.readAsSecondary(scene.b);
    scene.isolate(scene.b);
    dropSecondary(scene);
    scene.write(scene.a);
    scene.readAsSecondary(scene.b);
  }

  static void aReadFollowsAWriteThatThePrimaryLacks(OnePartitionFixture scene) {
    scene.readAsSecondary(scene.b);
    scene.disk(scene.a).holdsNextAccess = true;
    scene.write(scene.a);
    scene.readAsSecondary(scene.b);
    scene.read(scene.a);
  }

  static void aWriteOvertakesARead(OnePartitionFixture scene) {
    scene.readAsSecondary(scene.b);
    scene.disk(scene.b).holdsNextAccess = true;
    scene.readAsSecondary(scene.b);
    scene.disk(scene.a).holdsNextAccess = true;
    scene.write(scene.a);
    scene.disk(scene.b).unstick();
    scene.read(scene.a);
  }

  static void aPrimaryRestartsAndResumesWithoutItsReader(OnePartitionFixture scene) {
    scene.readAsSecondary(scene.b);
    scene.isolate(scene.b);
    scene.a.kill();
    scene.a.start();
    scene.replica(scene.a).resume();
    scene.awaitLead(scene.a);
    dropSecondary(scene);
    scene.write(scene.a);
    scene.readAsSecondary(scene.b);
  }

  static void aReplacedPrimaryIsAsked(OnePartitionFixture scene) {
    cutOffWithPrimary(scene, third(scene));
    scene.awaitLead(scene.b);
    scene.write(scene.b);
    scene.readAsSecondary(third(scene));
  }

  static void aReaderIsCutOffWithItsPrimary(OnePartitionFixture scene) {
    cutOffWithPrimary(scene, third(scene));
    while (scene.leading(scene.a).mayAnswer()) {
      askPrimary(scene, third(scene));
    }
    scene.awaitLead(scene.b);
    scene.write(scene.b);
    scene.readAsSecondary(third(scene));
  }

  static void aReaderIsDroppedLate(OnePartitionFixture scene) {
    SimulatedServer reader = third(scene);
    scene.world.ignoresChangesOf = scene.a;
    scene.leading(scene.a).place(scene.entry().epoch(), List.of(scene.a.id, scene.b.id));
    scene.readAsSecondary(reader);
    scene.isolate(reader);
    scene.replaceEntry(scene.entry().placedAt(List.of(scene.a.id, scene.b.id)));
    scene.tellEntry(scene.a);
    scene.write(scene.a);
    scene.readAsSecondary(reader);
  }

  static void aReaderHasNoSpaceForAWrite(OnePartitionFixture scene) {
    scene.readAsSecondary(scene.b);
    scene.b.isCutFromZooKeeper = true;
    scene.disk(scene.b).isFull = true;
    scene
        .leading(scene.a)
        .write(
            scene.entry().epoch(),
            SimulatedCopy.range(1, 1),
            new SimulatedCopy.Values(new int[] {7}),
            outcome -> {});
    scene.giveUpWrite();
    scene.await(() -> scene.leading(scene.a).membership().members().isEmpty());
    scene.write(scene.a);
    scene.readAsSecondary(scene.b);
  }

  static void aReaderIsCutOffDuringAHandover(OnePartitionFixture scene) {
    scene.readAsSecondary(third(scene));
    scene.isolate(third(scene));
    scene.leading(scene.a).handOver(scene.b.id);
    scene.awaitLead(scene.b);
    scene.write(scene.b);
    scene.readAsSecondary(third(scene));
  }

  /** A read of another range asks for a new lease. */
  private static void askPrimary(OnePartitionFixture scene, SimulatedServer reader) {
    SecondaryReads.Read read =
        scene.replica(reader).beginRead(scene.entry().epoch(), SimulatedCopy.range(1, 1));
    read.confirm(outcome -> read.close());
    scene.pass(20);
  }

  /** The primary finds its connection to the secondary broken. */
  private static void dropSecondary(OnePartitionFixture scene) {
    PrimaryRole primary = scene.leading(scene.a);
    primary.lost(primary.membership().member(scene.b.id));
    scene.await(() -> primary.membership().members().stream().noneMatch(SecondaryLink::isCounted));
  }

  private static void cutOffWithPrimary(OnePartitionFixture scene, SimulatedServer reader) {
    scene.world.swallows =
        (to, message) ->
            to == scene.b || message instanceof Message.Settle || message instanceof Message.Open;
    scene.a.isCutFromZooKeeper = true;
    reader.isCutFromZooKeeper = true;
    scene.world.ignoresChangesOf = scene.a;
  }

  private static SimulatedServer third(OnePartitionFixture scene) {
    return scene.world.servers().get(2);
  }

  private static List<Message> questionsIn(OnePartitionFixture scene) {
    List<Message> questions = new ArrayList<>();
    scene.world.swallows =
        (to, message) -> {
          if (message instanceof Message.AskReadLease) {
            questions.add(message);
          }
          return false;
        };
    return questions;
  }
}
