package io.sandrift.server.replication.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.ledger.ReplicaMetadata;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.repartition.Move;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Throttles the resyncs for which this server is the source. All of them back off when client
 * latency rises. Resyncs caused by a plan also obey its rate limit; the others are repairs, and
 * back off less. Only moves that relieve a full link keep a steady rate. Called on one thread.
 */
final class AdaptiveResyncThrottle implements ResyncThrottle {

  /** How long a server's client latency counts after its last grain. */
  private static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Maximum wait, because the plan's rate may change meanwhile. */
  private static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Resync(VolumeId volume, int partition, ServerId to) {
    static Resync of(Move move) {
      return new Resync(move.volumeId(), move.partition(), move.to());
    }
  }

  private final LongSupplier nanoTime;
  private final CopyRateControl repairs;
  private final CopyRateControl moves;
  private final CopyRateControl steadyMoves;
  private final Map<ServerId, Long> lastSent = new HashMap<>();

  /** The resyncs of plans, each with its limit in bytes a second; 0 for none. */
  private volatile Map<Resync, Double> planned = Map.of();

  /** Those of them that don't back off. */
  private volatile Set<Resync> steady = Set.of();

  private volatile double movedPerSecond;

  /**
   * Resyncs that no plan needs any more, with the time this became known. They are about to be
   * dropped.
   */
  private final Map<Resync, Long> withdrawn = new ConcurrentHashMap<>();

  /** When a move last had to wait. */
  private volatile long heldAt;

  /** Whether the next grain is counted already, whichever move sends it. */
  private boolean isCounted;

  AdaptiveResyncThrottle(
      ServerId self,
      RepartitionAgent.Slowdown slowdown,
      LongSupplier nanoTime,
      InstantSource clock) {
    this.nanoTime = nanoTime;
    this.repairs = CopyRateControl.ofRepairs(() -> worst(self, slowdown), nanoTime, clock);
    this.moves = new CopyRateControl(() -> worst(self, slowdown), nanoTime, clock);
    this.steadyMoves = new CopyRateControl(CopyRateControl.Foreground.UNKNOWN, nanoTime, clock);
    this.heldAt = nanoTime.getAsLong() - LATELY_NANOS;
  }

  /**
   * These are the moves that plans ask for, each with its limit in bytes a second; 0 for none.
   *
   * @param atSteadyRate those that run at their limit, whatever the clients' latency
   */
  void limit(Map<Move, Double> limits, Set<Move> atSteadyRate) {
    Map<Resync, Double> resyncs = new HashMap<>();
    limits.forEach((move, limit) -> resyncs.put(Resync.of(move), limit));
    steady = atSteadyRate.stream().map(Resync::of).collect(Collectors.toSet());
    long now = nanoTime.getAsLong();
    withdrawn.values().removeIf(at -> now - at >= LATELY_NANOS);
    planned.keySet().stream()
        .filter(resync -> !resyncs.containsKey(resync))
        .forEach(resync -> withdrawn.put(resync, now));
    planned = resyncs;
  }

  /** The current or last copy rate for plans, in bytes a second. */
  double movedPerSecond() {
    return movedPerSecond;
  }

  /** Whether moves are throttled, in which case lack of progress is not a fault. */
  boolean isHeldBack() {
    return nanoTime.getAsLong() - heldAt < LATELY_NANOS;
  }

  /**
   * Charges a move for each grain before it is sent, so that grains are evenly spaced at any rate.
   */
  @Override
  public long nanosUntilAllowed(VolumeId volume, int partition, ServerId to) {
    long now = nanoTime.getAsLong();
    Resync resync = new Resync(volume, partition, to);
    Double limit = planned.get(resync);
    if (limit == null) {
      Long since = withdrawn.get(resync);
      return since != null && now - since < LATELY_NANOS ? LONGEST_WAIT_NANOS : 0;
    }
    lastSent.put(to, now);
    CopyRateControl control = controlOf(resync);
    control.limit(limit);
    long wait = control.dueOfSeveral(isCounted ? 0 : ReplicaMetadata.GRAIN_BYTES);
    movedPerSecond = control.measured();
    isCounted = wait > 0;
    if (wait > 0) {
      heldAt = now;
    }
    return Math.min(wait, LONGEST_WAIT_NANOS);
  }

  @Override
  public boolean hasLowRate(VolumeId volume, int partition, ServerId to) {
    Resync resync = new Resync(volume, partition, to);
    double limit = planned.getOrDefault(resync, 0.0);
    return limit > 0 && limit < CopyRateControl.MIN_RATE_OF_REPAIRS && !steady.contains(resync);
  }

  @Override
  public void readsFrom(int disks) {
    repairs.readsFrom(disks);
  }

  @Override
  public long recordCopied(VolumeId volume, int partition, ServerId to, int bytes) {
    lastSent.put(to, nanoTime.getAsLong());
    Resync resync = new Resync(volume, partition, to);
    if (!planned.containsKey(resync)) {
      return repairs.dueOfSeveral(bytes);
    }
    // The next copy waits for the further grains and layers of this one.
    controlOf(resync).dueOfSeveral(Math.max(0, bytes - ReplicaMetadata.GRAIN_BYTES));
    return 0;
  }

  private CopyRateControl controlOf(Resync resync) {
    return steady.contains(resync) ? steadyMoves : moves;
  }

  private double worst(ServerId self, RepartitionAgent.Slowdown slowdown) {
    long now = nanoTime.getAsLong();
    lastSent.values().removeIf(at -> now - at > LATELY_NANOS);
    return lastSent.keySet().stream()
        .mapToDouble(slowdown::at)
        .reduce(slowdown.at(self), Math::max);
  }
}
