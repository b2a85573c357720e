package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica that finds its own state impossible leaves the partition to the others. */
@Tag("S12")
class InvariantsTest {
  private final OnePartitionFixture scene = new OnePartitionFixture(2, SafetyRule.Book.ALL);

  @Test
  void aPrimaryThatCountsAStrangerGivesUp() {
    scene.leading(scene.a).membership().open(new ServerId("stranger"), true);

    goesOutOfService(scene.a, scene.replica(scene.a)::tick, "counts stranger");
  }

  @Test
  void aPrimaryThatDoesNotCountAMemberGivesUp() {
    scene.leading(scene.a).membership().open(scene.b.id, false);

    goesOutOfService(scene.a, scene.replica(scene.a)::tick, "doesn't count every member");
  }

  @Test
  void noWriteBeginsWithoutAMemberOfTheSet() {
    scene.leading(scene.a).membership().open(scene.b.id, false);
    List<RequestOutcome> outcomes = new ArrayList<>();

    goesOutOfService(
        scene.a,
        () -> scene.send(scene.a, scene.entry().epoch(), 1, outcomes::add),
        "wouldn't wait for every member");
    assertThat(outcomes).containsExactly(RequestOutcome.MOVED);
  }

  @Test
  void aWriteThatLacksAMemberIsNotStoredIfTheServerContinues() {
    scene.a.continuesAfterBugs = true;
    scene.leading(scene.a).membership().open(scene.b.id, false);

    scene.write(scene.a);

    assertThat(scene.disk(scene.a).value(0)).isZero();
  }

  @Test
  void aWriteThatLosesAMemberIsNotStoredIfTheServerContinues() {
    scene.a.continuesAfterBugs = true;
    PrimaryRole primary = scene.leading(scene.a);
    scene.writeAtAllBut(scene.b);

    primary.closed(primary.membership().member(scene.b.id));
    scene.pass(20);

    assertThat(scene.disk(scene.a).value(0)).isZero();
  }

  @Test
  void noWriteStopsWaitingForAMemberOfTheSet() {
    PrimaryRole primary = scene.leading(scene.a);
    SecondaryLink member = primary.membership().member(scene.b.id);

    goesOutOfService(scene.a, () -> primary.closed(member), "which is in sync");
  }

  @Test
  void aPrimaryDoesNotBecomeASecondaryAtOnce() {
    goesOutOfService(
        scene.a,
        () -> scene.replica(scene.a).follow(new ServerRun(scene.b.id, 1), new LinkId(9, 1), 0),
        "is LEADING, and was to become FOLLOWING");
  }

  @Test
  void aSecondaryDoesNotFollowTwice() {
    goesOutOfService(
        scene.b,
        () -> scene.replica(scene.b).follow(new ServerRun(scene.a.id, 1), new LinkId(9, 1), 0),
        "is FOLLOWING, and was to become FOLLOWING");
  }

  /** The other server continues alone, until a restart brings the replica back. */
  private void goesOutOfService(SimulatedServer broken, ThrowingCallable step, String flaw) {
    SimulatedServer other = broken == scene.a ? scene.b : scene.a;
    assertThatThrownBy(step).hasMessageContaining(flaw);
    assertThat(scene.leading(broken)).isNull();

    scene.pass(10_000);
    assertThat(scene.entry().inSync()).containsExactly(other.id);
    scene.write(other);

    broken.kill();
    broken.start();
    scene.awaitAllInSync();
  }
}
