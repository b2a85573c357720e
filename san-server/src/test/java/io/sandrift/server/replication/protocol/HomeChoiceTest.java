package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.HomeChoice.Catalog;
import io.sandrift.server.replication.protocol.HomeChoice.Copy;
import io.sandrift.server.replication.protocol.HomeChoice.Verdict;
import io.sandrift.volume.partition.PartitionEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goes through all states of three disks, under each kind of entry and each recorded home. */
@Tag("S12")
class HomeChoiceTest {
  private static final ServerId SELF = new ServerId("a");
  private static final ServerId OTHER = new ServerId("b");
  private static final List<Integer> DISKS = List.of(0, 1, 2);
  private static final PartitionEntry IN_SYNC = PartitionEntry.first(List.of(SELF, OTHER));
  private static final PartitionEntry RECOVERED = IN_SYNC.afterLoss(List.of(SELF));
  private static final PartitionEntry BEHIND = IN_SYNC.without(Set.of(SELF));
  private static final PartitionEntry WAITING = Freshness.RULES.withoutOldCopy(RECOVERED, SELF);
  private static final PartitionEntry ELSEWHERE = PartitionEntry.first(List.of(OTHER));

  private record State(Catalog catalog, List<Copy> copies) implements HomeChoice.DiskFacts {
    @Override
    public boolean isOneAway() {
      return copies.size() < DISKS.size();
    }

    int home() {
      return HomeChoice.RULES.home(catalog, this);
    }

    Verdict of(int disk) {
      return HomeChoice.RULES.judge(catalog, this, disk, false);
    }

    boolean is(PartitionEntry entry) {
      return catalog.entry().equals(entry);
    }

    Optional<Copy> on(int disk) {
      return copies.stream().filter(copy -> copy.disk() == disk).findAny();
    }

    /** The copies that may be erased, and have data. */
    Stream<Copy> erased() {
      return copies.stream()
          .filter(
              copy ->
                  of(copy.disk()) == Verdict.ERASE
                      && copy.move() != HomeChoice.NO_COPY
                      && copy.units().getAsLong() > 0);
    }
  }

  @Test
  void aDiskThatIsAwayOrTheRecordedHomeIsNeverErased() {
    always(
        state ->
            DISKS.stream()
                .filter(disk -> disk == state.catalog.home() || state.on(disk).isEmpty())
                .noneMatch(disk -> state.of(disk) == Verdict.ERASE));
  }

  @Test
  void aCopyIsErasedOnlyIfTheHomeIsInSyncOrThePartitionHasLeft() {
    always(
        state ->
            state.erased().findAny().isEmpty()
                || state.is(ELSEWHERE)
                || ((state.is(IN_SYNC) || state.is(RECOVERED))
                    && state.on(state.catalog.home()).isPresent()));
  }

  @Test
  void afterALossOnlyCopiesFromBeforeTheHomesMoveAreErased() {
    always(
        state ->
            !state.is(RECOVERED)
                || state
                    .erased()
                    .allMatch(
                        copy ->
                            copy.move() == HomeChoice.UNNUMBERED
                                || copy.move()
                                    < state
                                        .on(state.home())
                                        .map(Copy::move)
                                        .filter(move -> move > 0)
                                        .orElse(state.catalog.lastMove())));
  }

  @Test
  void aPreservedCopyIsNeitherUsedNorErasedNorOverwritten() {
    always(
        state ->
            state.copies.stream()
                .filter(
                    copy ->
                        copy.move() == HomeChoice.PRESERVED && copy.disk() != state.catalog.home())
                .allMatch(
                    copy ->
                        HomeChoice.RULES.judge(state.catalog, state, copy.disk(), true)
                            == Verdict.PRESERVE));
  }

  @Test
  void aReplicaInItsSetStaysAtItsRecordedHome() {
    always(state -> !state.catalog.isInSync() || state.home() == state.catalog.home());
  }

  @Test
  void aRecoveryWaitsOrGetsTheCopyThatWasMovedLast() {
    always(
        state -> {
          Optional<Copy> home = state.on(state.home());
          boolean hasCaughtUp =
              state.is(BEHIND)
                  && home.filter(copy -> !copy.record().isNone() && !copy.record().isOfUnknownAge())
                      .isPresent();
          if (!(state.is(BEHIND) || state.is(WAITING))
              || hasCaughtUp
              || state.home() == HomeChoice.UNKNOWN) {
            return true;
          }
          if (state.isOneAway()) {
            return HomeChoice.RULES.mayBeOnAbsentDisk(state.catalog, state)
                || state.on(state.catalog.home()).isEmpty();
          }
          long move = home.map(Copy::move).orElse(HomeChoice.UNNUMBERED);
          return state.copies.stream()
              .noneMatch(
                  copy ->
                      copy.record().isOfUnknownAge()
                          && copy.move() > Math.max(HomeChoice.UNNUMBERED, move));
        });
  }

  @Test
  void theSourceOfAFinishedMoveIsErased() {
    always(
        state ->
            !state.is(IN_SYNC)
                || state.on(state.home()).isEmpty()
                || state.copies.stream()
                    .allMatch(
                        copy ->
                            copy.disk() == state.home()
                                || copy.move() == HomeChoice.PRESERVED
                                || state.of(copy.disk()) == Verdict.ERASE));
  }

  private static void always(Predicate<State> holds) {
    Stream<List<Copy>> disks =
        statesOf(0)
            .flatMap(
                a ->
                    statesOf(1)
                        .flatMap(
                            b ->
                                statesOf(2)
                                    .map(
                                        c ->
                                            Stream.of(a, b, c)
                                                .flatMap(Optional::stream)
                                                .toList())));
    List<Catalog> catalogs = new ArrayList<>();
    for (PartitionEntry entry : List.of(IN_SYNC, RECOVERED, BEHIND, WAITING, ELSEWHERE)) {
      // The disks are alike, so one stands for all as the recorded home.
      for (int home : List.of(HomeChoice.UNKNOWN, HomeChoice.NOWHERE, 0)) {
        catalogs.add(new Catalog(entry, SELF, home, true, 0));
        catalogs.add(new Catalog(entry, SELF, home, true, 2));
      }
    }
    assertThat(
            disks
                .flatMap(copies -> catalogs.stream().map(catalog -> new State(catalog, copies)))
                .filter(holds.negate())
                .findFirst())
        .isEmpty();
  }

  /** Empty for a disk that is away. */
  private static Stream<Optional<Copy>> statesOf(int disk) {
    List<Optional<Copy>> states =
        new ArrayList<>(
            List.of(
                Optional.empty(),
                Optional.of(new Copy(disk, false, 0, ReplicaRecord.NONE, () -> 0))));
    for (long move : List.of(HomeChoice.PRESERVED, HomeChoice.NO_COPY, 0L, 1L, 2L)) {
      for (ReplicaRecord record :
          List.of(ReplicaRecord.NONE, Freshness.OLD_COPY, ReplicaRecord.empty(5))) {
        states.add(Optional.of(new Copy(disk, false, move, record, () -> 1)));
      }
    }
    return states.stream();
  }
}
