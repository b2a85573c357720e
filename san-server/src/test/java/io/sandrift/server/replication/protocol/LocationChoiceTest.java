package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.LocationChoice.Catalog;
import io.sandrift.server.replication.protocol.LocationChoice.Copy;
import io.sandrift.server.replication.protocol.LocationChoice.Verdict;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goes through all states of three disks, under each kind of entry and each recorded location. */
@Tag("S12")
class LocationChoiceTest {
  private static final ServerId SELF = new ServerId("a");
  private static final ServerId OTHER = new ServerId("b");
  private static final List<Integer> DISKS = List.of(0, 1, 2);
  private static final PartitionState IN_SYNC = PartitionState.first(List.of(SELF, OTHER));
  private static final PartitionState RECOVERED = IN_SYNC.afterLoss(List.of(SELF));
  private static final PartitionState BEHIND = IN_SYNC.without(Set.of(SELF));
  private static final PartitionState WAITING =
      RestoreDetection.RULES.withoutOldCopy(RECOVERED, SELF);
  private static final PartitionState ELSEWHERE = PartitionState.first(List.of(OTHER));

  private record State(Catalog catalog, List<Copy> copies) implements LocationChoice.DiskFacts {
    @Override
    public boolean isOneAway() {
      return copies.size() < DISKS.size();
    }

    int location() {
      return LocationChoice.RULES.location(catalog, this);
    }

    Verdict of(int disk) {
      return LocationChoice.RULES.judge(catalog, this, disk, false);
    }

    boolean is(PartitionState entry) {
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
                      && copy.move() != LocationChoice.NO_COPY
                      && copy.units().getAsLong() > 0);
    }
  }

  @Test
  void aDiskThatIsAwayOrTheRecordedLocationIsNeverErased() {
    always(
        state ->
            DISKS.stream()
                .filter(disk -> disk == state.catalog.location() || state.on(disk).isEmpty())
                .noneMatch(disk -> state.of(disk) == Verdict.ERASE));
  }

  @Test
  void aCopyIsErasedOnlyIfTheLocationIsInSyncOrThePartitionHasLeft() {
    always(
        state ->
            state.erased().findAny().isEmpty()
                || state.is(ELSEWHERE)
                || ((state.is(IN_SYNC) || state.is(RECOVERED))
                    && state.on(state.catalog.location()).isPresent()));
  }

  @Test
  void afterALossOnlyCopiesFromBeforeTheLocationsMoveAreErased() {
    always(
        state ->
            !state.is(RECOVERED)
                || state
                    .erased()
                    .allMatch(
                        copy ->
                            copy.move() == LocationChoice.UNNUMBERED
                                || copy.move()
                                    < state
                                        .on(state.location())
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
                        copy.move() == LocationChoice.PRESERVED
                            && copy.disk() != state.catalog.location())
                .allMatch(
                    copy ->
                        LocationChoice.RULES.judge(state.catalog, state, copy.disk(), true)
                            == Verdict.PRESERVE));
  }

  @Test
  void aReplicaInItsSetStaysAtItsRecordedLocation() {
    always(state -> !state.catalog.isInSync() || state.location() == state.catalog.location());
  }

  @Test
  void aRecoveryWaitsOrGetsTheCopyThatWasMovedLast() {
    always(
        state -> {
          Optional<Copy> location = state.on(state.location());
          boolean hasCaughtUp =
              state.is(BEHIND)
                  && location
                      .filter(copy -> !copy.record().isNone() && !copy.record().isOfUnknownAge())
                      .isPresent();
          if (!(state.is(BEHIND) || state.is(WAITING))
              || hasCaughtUp
              || state.location() == LocationChoice.UNKNOWN) {
            return true;
          }
          if (state.isOneAway()) {
            return LocationChoice.RULES.mayBeOnAbsentDisk(state.catalog, state)
                || state.on(state.catalog.location()).isEmpty();
          }
          long move = location.map(Copy::move).orElse(LocationChoice.UNNUMBERED);
          return state.copies.stream()
              .noneMatch(
                  copy ->
                      copy.record().isOfUnknownAge()
                          && copy.move() > Math.max(LocationChoice.UNNUMBERED, move));
        });
  }

  @Test
  void theSourceOfAFinishedMoveIsErased() {
    always(
        state ->
            !state.is(IN_SYNC)
                || state.on(state.location()).isEmpty()
                || state.copies.stream()
                    .allMatch(
                        copy ->
                            copy.disk() == state.location()
                                || copy.move() == LocationChoice.PRESERVED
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
    for (PartitionState entry : List.of(IN_SYNC, RECOVERED, BEHIND, WAITING, ELSEWHERE)) {
      // The disks are alike, so one stands for all as the recorded location.
      for (int location : List.of(LocationChoice.UNKNOWN, LocationChoice.NOWHERE, 0)) {
        catalogs.add(new Catalog(entry, SELF, location, true, 0));
        catalogs.add(new Catalog(entry, SELF, location, true, 2));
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
    for (long move : List.of(LocationChoice.PRESERVED, LocationChoice.NO_COPY, 0L, 1L, 2L)) {
      for (ReplicaRecord record :
          List.of(ReplicaRecord.NONE, RestoreDetection.OLD_COPY, ReplicaRecord.empty(5))) {
        states.add(Optional.of(new Copy(disk, false, move, record, () -> 1)));
      }
    }
    return states.stream();
  }
}
