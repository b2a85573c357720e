package io.sandrift.server.replication.repartition;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.repartition.MoveReport;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this server's progress on the running plans for moving partitions to ZooKeeper, on its
 * own thread {@code repartition-report}.
 */
final class PlanReports implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PlanReports.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final ServerId self;
  private final PlanRecords records;
  private final Function<PlanRecord, Optional<MoveReport>> progress;
  private final Worker thread = new Worker("repartition-report");

  /** Plans that this server has reported on. Touched by the thread only. */
  private final Set<Long> reported = new HashSet<>();

  private final OnDemandTask rounds = thread.whileNeeded(INTERVAL, this::report);

  /**
   * @param progress how far this server is with a plan; empty if it has no part in it
   */
  PlanReports(
      ServerId self, PlanRecords records, Function<PlanRecord, Optional<MoveReport>> progress) {
    this.self = self;
    this.records = records;
    this.progress = progress;
  }

  /** Reports until no plan is left. */
  void wake() {
    rounds.wake();
  }

  @Override
  public void close() {
    thread.finish();
  }

  private boolean report() {
    try {
      Set<Long> active = new HashSet<>();
      for (PlanRecord plan : records.cached()) {
        Optional<MoveReport> report = progress.apply(plan);
        if (report.isPresent()) {
          active.add(plan.id());
          records.report(plan.id(), report.get());
          reported.add(plan.id());
        }
      }
      for (Long id : new ArrayList<>(reported)) {
        if (!active.contains(id)) {
          records.withdrawReport(id, self);
          reported.remove(id);
        }
      }
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("Reporting a plan's progress", e);
      LOG.debug("no report could be made", e);
    }
    return !reported.isEmpty() || !records.cached().isEmpty();
  }
}
