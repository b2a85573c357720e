package io.sandrift.load.ensemble.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RosterTest {

  private static final Instant NOW = Instant.parse("2026-11-21T09:00:00Z");
  private static final Instant END = NOW.plusSeconds(3600);
  private static final Machine B = machine("b", "192.0.2.12", "first");

  private final Roster invited =
      Roster.of(machine("a", "192.0.2.11", "founder").withNumber(1))
          .invite("one", END, NOW)
          .invite("two", END, NOW);
  private final Roster joined = invited.admit("one", B, false, Set.of(), NOW);

  private static Machine machine(String name, String address, String attempt) {
    return new Machine(0, name, address, "", false, attempt, false);
  }

  @Test
  void aRepeatedJoinChangesNothing() {
    assertThat(joined.admit("one", B, false, Set.of(2), NOW)).isEqualTo(joined);
  }

  @Test
  void aJoinRepeatedWithANewTokenKeepsItsNumber() {
    assertThat(joined.admit("two", B, false, Set.of(), NOW).machines())
        .isEqualTo(joined.machines());
  }

  @Test
  void aUsedTokenIsRefusedEvenUnderTheSameName() {
    assertThatThrownBy(
            () -> joined.admit("one", machine("b", "192.0.2.12", "other"), true, Set.of(), NOW))
        .hasMessageContaining("already used, by b");
  }

  @Test
  void aRemovedMachineCannotUseItsTokenAgain() {
    Roster removed = joined.withLeaving(2, true).withoutLeaver(2);

    assertThatThrownBy(() -> removed.admit("one", B, true, Set.of(), NOW))
        .hasMessageContaining("already used");
  }

  @Test
  void anExpiredTokenIsRefused() {
    assertThatThrownBy(() -> invited.admit("one", B, false, Set.of(), END.plusSeconds(1)))
        .hasMessageContaining("expired at 2026-11-21T10:00:00Z");
  }

  @Test
  void onlyTokensThatAdmitAnotherMachineAreOpen() {
    assertThat(joined.openInvitations(NOW))
        .extracting(Roster.Invitation::hash)
        .containsExactly("two");
    assertThat(joined.openInvitations(END.plusSeconds(1))).isEmpty();
  }

  @Test
  void revokingAllTokensLetsAnAdmittedMachineFinishItsJoin() {
    Roster revoked = joined.withoutUnused(any -> true);

    assertThat(revoked.invitations()).extracting(Roster.Invitation::hash).containsExactly("one");
  }

  @Test
  void anUnknownTokenIsRefused() {
    assertThatThrownBy(() -> invited.admit("three", B, false, Set.of(), NOW))
        .hasMessageContaining("doesn't know this token");
  }

  @Test
  void aReinstalledMachineReplacesItsMemberUnderANewNumber() {
    Roster after = joined.admit("two", machine("b", "192.0.2.12", "again"), true, Set.of(1), NOW);

    assertThat(after.machines()).extracting(Machine::number).containsExactly(1, 3);
    assertThat(after.hasRemoved(2)).isTrue();
  }

  @Test
  void aRunningMachineIsNotReplaced() {
    assertThatThrownBy(
            () -> joined.admit("two", machine("b", "192.0.2.13", "clone"), true, Set.of(2), NOW))
        .hasMessageContaining("running machine at 192.0.2.12");
  }

  @Test
  void aNamesakeWithoutTheDataReplacesNobody() {
    assertThatThrownBy(
            () -> joined.admit("two", machine("b", "192.0.2.13", "namesake"), false, Set.of(), NOW))
        .hasMessageContaining("the name b is taken");
  }

  @Test
  void aTakenAddressIsRefused() {
    assertThatThrownBy(
            () -> joined.admit("two", machine("c", "192.0.2.12", "c"), false, Set.of(), NOW))
        .hasMessageContaining("belongs to machine b");
  }

  @Test
  void aMemberThatReadsAnOlderRosterDoesNotTakeItselfForRemoved() {
    assertThat(invited.hasRemoved(2)).isFalse();
  }

  @Test
  void aMachineWhoseRemovalWasCalledOffStays() {
    assertThat(joined.withoutLeaver(2)).isEqualTo(joined);
  }

  @Test
  void theNumberOfTokensIsLimited() {
    Roster roster = invited;
    for (int i = 0; i < Roster.MAX_INVITATIONS; i++) {
      roster = roster.invite("token" + i, END, NOW);
    }

    assertThat(roster.invitations())
        .hasSize(Roster.MAX_INVITATIONS)
        .noneMatch(each -> each.hash().equals("one"));
  }
}
