package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.PartitionFacts;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanState;
import io.sandrift.volume.repartition.ServerFacts;
import io.sandrift.volume.repartition.VolumeFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class AutoRebalanceTest {

  private static final Instant NOW = Instant.parse("2026-11-21T12:00:00Z");
  private static final long GIB = 1L << 30;
  private static final ServerId OLD = new ServerId("old");
  private static final ServerId NEW = new ServerId("new");

  private final AutoRebalance auto = new AutoRebalance();

  @Test
  void aServerThatOwnsNothingGetsItsShareOnceThatWasWantedThreeTimesInARow() {
    ClusterFacts standing = standing(OLD, NEW);
    assertThat(look(standing, List.of())).isEmpty();
    assertThat(look(standing, List.of())).isEmpty();
    assertThat(look(standing, List.of()))
        .hasValueSatisfying(
            plan -> {
              assertThat(plan.purpose()).isEqualTo("add new");
              assertThat(plan.moves()).hasSize(4);
            });
    assertThat(look(standing, List.of())).as("it begins to count anew").isEmpty();
  }

  @Test
  void moveThatIsNotWantedInEveryWindowIsNotMade() {
    for (int i = 0; i < 10; i++) {
      assertThat(look(standing(OLD, NEW), List.of())).isEmpty();
      assertThat(look(standing(OLD, NEW), List.of())).isEmpty();
      assertThat(look(standing(OLD), List.of())).isEmpty();
    }
  }

  @Test
  void nothingIsDoneWhileAPlanRunsNorSoonAfterOne() {
    for (int i = 0; i < 10; i++) {
      assertThat(look(standing(OLD, NEW), List.of(record(PlanState.RUNNING, null)))).isEmpty();
      assertThat(
              look(
                  standing(OLD, NEW),
                  List.of(
                      record(PlanState.DONE, NOW.minus(AutoRebalance.COOLDOWN).plusSeconds(5)))))
          .isEmpty();
    }
  }

  @Test
  void nothingMovesToAServerThatIsBeingEmptied() {
    for (int i = 0; i < 10; i++) {
      assertThat(look(standing(Set.of(NEW), OLD, NEW), List.of())).isEmpty();
    }
  }

  @Test
  void aPlanThatEndedLongAgoIsNoReasonToWait() {
    PlanRecord old = record(PlanState.DONE, NOW.minus(AutoRebalance.COOLDOWN).minusSeconds(5));
    look(standing(OLD, NEW), List.of(old));
    look(standing(OLD, NEW), List.of(old));
    assertThat(look(standing(OLD, NEW), List.of(old))).isPresent();
  }

  @Test
  void loadIsLeftToThePlanner() {
    ClusterFacts uneven = standing(List.of(OLD, OLD, OLD, NEW), 0.9);
    look(uneven, List.of());
    look(uneven, List.of());
    assertThat(look(uneven, List.of())).isEmpty();
  }

  @Test
  void noPlanIsBegunThatWouldMoveNothing() {
    for (int i = 0; i < 2 * AutoRebalance.WINDOWS; i++) {
      assertThat(look(standing(List.of(OLD, NEW), 0), List.of())).isEmpty();
    }
  }

  private Optional<Plan> look(ClusterFacts standing, List<PlanRecord> history) {
    return auto.check(standing, history, 100e6, NOW);
  }

  private static PlanRecord record(PlanState state, Instant ended) {
    return new PlanRecord(
        1, new Plan("p", List.of(), 0, List.of()), state, 0, "test", NOW, ended, "", 0);
  }

  private static ClusterFacts standing(ServerId... servers) {
    return standing(Set.of(), servers);
  }

  /** A partition for each owner that is named; the old server is under pressure, the new not. */
  private static ClusterFacts standing(List<ServerId> owners, double pressure) {
    return new ClusterFacts(
        List.of(
            new ServerFacts(OLD, 1, 100 * GIB, 90 * GIB, pressure, false, "", Map.of()),
            new ServerFacts(NEW, 1, 100 * GIB, 90 * GIB, 0, false, "", Map.of())),
        List.of(
            new VolumeFacts(
                new VolumeName("v"),
                VolumeId.random(),
                owners.stream().map(owner -> single(owner, GIB, 100)).toList(),
                "",
                Set.of(),
                0)));
  }

  private static ClusterFacts standing(Set<ServerId> draining, ServerId... servers) {
    List<ServerFacts> standings = new ArrayList<>();
    for (ServerId server : servers) {
      standings.add(
          new ServerFacts(
              server, 1, 100 * GIB, 90 * GIB, 0, draining.contains(server), "", Map.of()));
    }
    List<PartitionFacts> partitions = new ArrayList<>();
    for (int p = 0; p < 8; p++) {
      partitions.add(single(OLD, GIB, 0));
    }
    return new ClusterFacts(
        standings,
        List.of(
            new VolumeFacts(new VolumeName("v"), VolumeId.random(), partitions, "", Set.of(), 0)));
  }

  /** A partition with a single copy. */
  private static PartitionFacts single(ServerId owner, long usedBytes, double operationsPerSecond) {
    return new PartitionFacts(owner, usedBytes, operationsPerSecond, List.of(owner), List.of());
  }
}
