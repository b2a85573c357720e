package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link refuses the transitions that its diagrams lack, and allows those of late events. */
@Tag("S12")
class SecondaryLinkTest {
  private final OnePartitionFixture scene = new OnePartitionFixture(2, SafetyRule.Book.ALL);
  private final Replica primary = scene.replica(scene.a);
  private final SecondaryLink counted = new SecondaryLink(scene.b.id, LinkId.NONE, true, primary);
  private final SecondaryLink joining = new SecondaryLink(scene.b.id, LinkId.NONE, false, primary);
  private final Answer.Opened opened =
      new Answer.Opened(1, scene.disk(scene.b).record(), new GrainSet());

  @Test
  void aLostLinkIsNotRevived() {
    counted.lose();

    assertRefused(counted, counted::count, "was to become COUNTED");
  }

  @Test
  void aClosedLinkIsNotCounted() {
    joining.close();

    assertRefused(joining, joining::count, "was to become COUNTED");
  }

  @Test
  void aClosedLinkIsNotLost() {
    counted.close();

    assertRefused(counted, counted::lose, "was to become LOST");
  }

  @Test
  void anUncountedLinkIsNotLost() {
    assertRefused(joining, joining::lose, "was to become LOST");
  }

  @Test
  void aLinkIsNotAcceptedTwice() {
    counted.beginCopying(opened);

    assertRefused(counted, () -> counted.beginCopying(opened), "was to become COPYING");
  }

  @Test
  void aResyncSkipsNoStep() {
    counted.beginCopying(opened);

    assertRefused(counted, counted::complete, "was to become COMPLETE");
  }

  @Test
  void aResyncDoesNotCompleteWithGrainsLeft() {
    counted.beginCopying(opened);
    counted.backlog.add(SimulatedCopy.range(0, 1));

    assertRefused(counted, counted::beginCompleting, "before all grains are copied");
  }

  @Test
  void aResyncDoesNotCompleteDuringItsLongSync() {
    joining.beginCopying(opened);
    joining.beginLongSync();

    assertRefused(joining, joining::beginCompleting, "copied and synced");
  }

  @Test
  void theLongSyncDoesNotBeginBeforeTheLinkIsAccepted() {
    assertRefused(joining, joining::beginLongSync, "was to begin its long sync");
  }

  @Test
  void theLongSyncDoesNotEndBeforeItBegins() {
    joining.beginCopying(opened);

    assertRefused(joining, joining::endLongSync, "was to have its long sync DONE");
  }

  @Test
  void aRefusedTransitionTellsItsCallerToStop() {
    scene.a.continuesAfterBugs = true;

    assertThat(counted.complete()).isFalse();
  }

  @Test
  void aLossMayBeReportedTwice() {
    counted.lose();
    counted.lose();

    assertThat(counted.membership()).isEqualTo(LinkMembership.LOST);
  }

  @Test
  void aLinkMayBeClosedTwice() {
    counted.close();
    counted.close();

    assertThat(counted.membership()).isEqualTo(LinkMembership.CLOSED);
  }

  @Test
  void lateAnswersGiveALostLinkNoLease() {
    counted.lose();

    counted.beginCopying(opened);
    counted.beginCompleting();
    counted.complete();

    assertThat(counted.usableLease()).isNull();
  }

  @Test
  void aLateAnswerDoesNotMakeAClosedLinkUpToDate() {
    counted.beginCopying(opened);
    counted.beginCompleting();
    counted.close();

    counted.complete();

    assertThat(counted.isUpToDate()).isFalse();
  }

  @Test
  void anEntryThatStillListsALostMemberDoesNotReviveIt() {
    ReplicaSet set = scene.leading(scene.a).membership();
    SecondaryLink member = set.member(scene.b.id);
    member.lose();

    set.adopt(scene.entry());

    assertThat(member.membership()).isEqualTo(LinkMembership.LOST);
  }

  /** The link keeps its state, and the primary's term ends. */
  private void assertRefused(SecondaryLink link, ThrowingCallable transition, String flaw) {
    List<Enum<?>> before = state(link);
    assertThatThrownBy(transition).hasMessageContaining(flaw);
    assertThat(state(link)).isEqualTo(before);
    assertThat(scene.leading(scene.a)).isNull();
  }

  private static List<Enum<?>> state(SecondaryLink link) {
    return List.of(link.membership(), link.step(), link.longSync());
  }
}
