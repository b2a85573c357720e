package io.sandrift.server.replication.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanMaker;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanRequest;
import io.sandrift.volume.repartition.PlanResult;
import io.sandrift.volume.repartition.ServerFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when to start a plan that moves partitions onto an empty server, for the setting {@code
 * repartition.auto-rebalance}. The planner alone would wait until the other disks are fuller or
 * busier. It does no I/O, and is used by one thread.
 *
 * <p>To prevent flapping, a decision must repeat {@link #WINDOWS} times in a row. Nothing starts
 * while a plan runs, or within {@link #COOLDOWN} after one ends.
 */
final class AutoRebalance {

  static final Duration COOLDOWN = Duration.ofMinutes(5);
  static final int WINDOWS = 3;

  private String wanted = "";
  private int windows;

  /**
   * Checks the cluster once. No plan starts while a server is being drained.
   *
   * @return what is to be run now
   */
  Optional<Plan> check(
      ClusterFacts standing, List<PlanRecord> history, double bytesPerSecond, Instant now) {
    Optional<Plan> plan =
        hasCooledDown(history, now)
                && standing.servers().stream().noneMatch(ServerFacts::isDraining)
            ? plan(standing, bytesPerSecond)
            : Optional.empty();
    String purpose = plan.map(Plan::purpose).orElse("");
    windows = purpose.equals(wanted) ? windows + 1 : 1;
    wanted = purpose;
    if (plan.isEmpty() || windows < WINDOWS) {
      return Optional.empty();
    }
    wanted = "";
    windows = 0;
    return plan;
  }

  private static boolean hasCooledDown(List<PlanRecord> history, Instant now) {
    return history.stream()
        .allMatch(
            record ->
                record.state().isOver()
                    && record.ended() != null
                    && record.ended().plus(COOLDOWN).isBefore(now));
  }

  private static Optional<Plan> plan(ClusterFacts standing, double bytesPerSecond) {
    return standing.servers().stream()
        .map(ServerFacts::id)
        .filter(server -> !owns(standing, server))
        .sorted()
        .map(newcomer -> PlanMaker.plan(standing, PlanRequest.adding(newcomer), bytesPerSecond))
        .flatMap(
            planning ->
                planning instanceof PlanResult.Planned planned
                    ? Stream.of(planned.plan())
                    : Stream.empty())
        .filter(plan -> !plan.moves().isEmpty())
        .findFirst();
  }

  private static boolean owns(ClusterFacts standing, ServerId server) {
    return standing.volumes().stream()
        .flatMap(volume -> volume.partitions().stream())
        .anyMatch(partition -> partition.replicas().contains(server));
  }
}
