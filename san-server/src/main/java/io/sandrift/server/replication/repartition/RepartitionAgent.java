package io.sandrift.server.replication.repartition;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.reconcile.MoveOrders;
import io.sandrift.server.replication.reconcile.MoveStatus;
import io.sandrift.server.replication.repartition.MoveFailures.MoveFailure;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.MoveReport;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanRecords;
import io.sandrift.volume.repartition.PlanState;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out this server's part of the running plans for moving partitions. It hands their moves
 * to the reconciler, counts failed attempts, and records when a plan is done or has failed.
 *
 * <p>A plan has no coordinator that could die. Its record in ZooKeeper says what is wanted, the
 * partition maps say what has been done, and each primary makes the moves of its partitions.
 *
 * <p>It runs on its own thread, {@code repartition}.
 */
public final class RepartitionAgent implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RepartitionAgent.class);

  /** Polling interval for an unfinished plan when no notification arrives. */
  private static final long IDLE_MILLIS = 500;

  /** A plan fails after this many attempts at a move, which take about nine minutes. */
  private static final int MAX_ATTEMPTS = 40;

  /** About a minute, in which another server may restart and take the replica. */
  private static final int SUPERSEDED_ATTEMPTS = 10;

  private final ServerId self;
  private final HostedLineages volumes;
  private final PartitionMaps maps;
  private final PlanRecords records;
  private final InstantSource clock;
  private final MoveOrders orders;
  private final AdaptiveResyncThrottle replicaPace;
  private final ReplicaMoves replicaMoves;
  private final Thread thread = new Thread(this::run, "repartition");
  private final PlanReports reports;

  /** The failures of moves in unfinished plans. Used by the agent's thread only. */
  private final MoveFailures troubles = new MoveFailures(System::nanoTime);

  /** The reason why each plan waits, by its id. */
  private final Map<Long, String> waiting = new ConcurrentHashMap<>();

  private volatile int maxAttempts = MAX_ATTEMPTS;

  private volatile boolean isClosed;

  /** Wake-up signal; non-empty while work may be pending. */
  private final ArrayBlockingQueue<Boolean> called = new ArrayBlockingQueue<>(1);

  /**
   * @param slowdown a server's current client latency relative to light load; 1 if unknown
   */
  public RepartitionAgent(
      ServerId self,
      HostedLineages volumes,
      PartitionMaps maps,
      PlanRecords records,
      Slowdown slowdown,
      InstantSource clock) {
    this.self = self;
    this.volumes = volumes;
    this.maps = maps;
    this.records = records;
    this.clock = clock;
    this.replicaPace = new AdaptiveResyncThrottle(self, slowdown, System::nanoTime, clock);
    this.orders = new MoveOrders(replicaPace::isHeldBack, this::wake);
    this.replicaMoves = new ReplicaMoves(self, volumes, orders, replicaPace);
    this.reports = new PlanReports(self, records, this::reportOf);
    thread.setDaemon(true);
  }

  /** The latency that clients see; see {@link RepartitionAgent}. Thread-safe. */
  @FunctionalInterface
  public interface Slowdown {
    double at(ServerId server);
  }

  /** Sets the number of attempts at one move after which a plan fails. */
  void setMaxAttempts(int attempts) {
    maxAttempts = attempts;
  }

  /** Begins to take part. */
  public void start() {

    records.watch(this::plansChanged);
    thread.start();
    reports.wake();
  }

  @Override
  public void close() {
    isClosed = true;
    wake();
    reports.close();
    try {

      thread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The rate at which this server copies, or last did, in bytes each second; 0 if it never has. */
  public double bytesPerSecond() {
    return replicaPace.movedPerSecond();
  }

  MoveOrders orders() {
    return orders;
  }

  ResyncThrottle resyncPace() {
    return replicaPace;
  }

  /** A plan, or a report on one, has changed. The thread may be waiting for ZooKeeper. */
  private void plansChanged() {
    replicaMoves.follow(records.cached());
    reports.wake();
    wake();
  }

  private void wake() {
    called.offer(true);
  }

  // ---- On the thread.

  private void run() {
    while (!isClosed) {

      try {
        List<PlanRecord> plans = records.cached();
        if (plans.isEmpty()) {
          troubles.forgetAll();
          waiting.clear();
        }
        for (PlanRecord plan : plans) {
          if (plan.state().isMoving()) {
            check(plan);
          }
        }
        awaitWakeUp(plans.isEmpty());
      } catch (CatalogException e) {
        LOG.warn("plans wait for ZooKeeper: {}", e.getMessage());
        awaitWakeUp(false);
      } catch (RuntimeException e) {
        FaultHandler.report("A plan for moving partitions", e);
        awaitWakeUp(false);
      }
    }
  }

  private void awaitWakeUp(boolean isIdle) {
    try {
      if (!isClosed) {
        called.poll(isIdle ? IDLE_MILLIS * 120 : IDLE_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      FaultHandler.report("The thread that moves partitions", e);
      isClosed = true;
    }
  }

  private void check(PlanRecord plan) {
    boolean isAllDone = true;
    String reason = "";
    Map<VolumeId, Optional<PartitionMap>> known = new HashMap<>();
    for (Move move : plan.plan().moves()) {
      if (known
          .computeIfAbsent(move.volumeId(), volumes::mapOf)
          .filter(map -> move.isPending(map.entry(move.partition())))
          .isEmpty()) {
        troubles.forget(move);
        continue;
      }
      isAllDone = false;
      if (troubles.holdingUp(move) == null) {
        replicaMoves.blocked(move).ifPresent(status -> failed(plan, move, status));
      }
      MoveFailure trouble = troubles.holdingUp(move);
      reason = trouble == null ? reason : trouble.what();
    }
    waiting.put(plan.id(), reason);
    if (isAllDone && isMade(plan.plan())) {
      end(plan);
    }
  }

  /** Checks in ZooKeeper, as this server's maps may be stale. */
  private boolean isMade(Plan plan) {
    Map<VolumeId, Optional<PartitionMap>> read = new HashMap<>();
    return plan.moves().stream()
        .allMatch(
            move ->
                read.computeIfAbsent(move.volumeId(), lineage -> maps.find(move.volume(), lineage))
                    .map(map -> !move.isPending(map.entry(move.partition())))
                    .orElse(true));
  }

  private void end(PlanRecord plan) {
    records.update(
        plan.id(),
        now ->
            switch (now.state()) {
              case RUNNING ->
                  now.plan().equals(plan.plan())
                      ? now.as(PlanState.DONE, clock.instant(), now.note())
                      : now;
              case GOING_BACK ->
                  now.plan().equals(plan.plan())
                      ? now.as(PlanState.CANCELLED, clock.instant(), now.note())
                      : now;
              case PAUSED, DONE, CANCELLED, FAILED -> now;
            });
  }

  private void failed(PlanRecord plan, Move move, MoveStatus status) {
    MoveFailure trouble = troubles.failed(move, status.obstacle());
    LOG.warn("{} (attempt {})", trouble.what(), trouble.attempts());
    if (trouble.attempts()
        >= (status.isSuperseded() ? Math.min(SUPERSEDED_ATTEMPTS, maxAttempts) : maxAttempts)) {
      troubles.forget(move);
      records.update(
          plan.id(),
          now ->
              now.state() == plan.state()
                  ? now.as(PlanState.FAILED, clock.instant(), trouble.what())
                  : now);
    }
  }

  /** Returns this server's progress on a plan, for {@link PlanReports}. */
  private Optional<MoveReport> reportOf(PlanRecord plan) {
    Optional<MoveReport> copying = replicaMoves.report(plan.plan());
    if (copying.isPresent() || !replicaMoves.hasPart(plan.plan())) {
      return copying;
    }
    String reason = waiting.getOrDefault(plan.id(), "");
    return Optional.of(
        new MoveReport(
            self, reason.isEmpty() ? "nothing to do now" : reason, 0, 0, 0, !reason.isEmpty()));
  }
}
