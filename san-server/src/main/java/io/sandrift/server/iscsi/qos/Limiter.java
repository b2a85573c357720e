package io.sandrift.server.iscsi.qos;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.session.Throttle;
import io.sandrift.volume.catalog.Limits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The rate limiter for one volume at this server: it throttles the volume's sessions to this
 * server's share of the IOPS and throughput limits. Safe for all threads; has no thread or timer of
 * its own.
 *
 * <p>It is inactive until a command arrives. Then it asks for {@linkplain #endInterval periodic
 * updates} of its share, until the volume has been idle here for a while.
 */
final class Limiter {

  /** The part of a server that has been silent this long goes to the others. */
  private static final long CLAIM_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long REST_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Sessions ask again within these bounds: seldom enough to be cheap, and soon after a change. */
  private static final long SHORTEST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long LONGEST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Bounds the harm of a command that announces an absurd length. */
  private static final double MAX_COST_SECONDS = 17;

  /** The window allows for commands of at least this size, as large ones may follow small ones. */
  private static final int EXPECTED_BYTES = 128 << 10;

  private record PeerReport(DemandReport claim, long nanos) {}

  private final Limits limits;
  private final int limitsHash;
  private final LongSupplier clock;
  private final Consumer<Limiter> onWake;
  private final Map<ServerId, PeerReport> others = new HashMap<>();
  private LimitShare commands;
  private LimitShare bytes;
  private int sessions;
  private int maxIops;
  private long usedNanos;
  private boolean isAwake;

  /**
   * @param clock in nanoseconds
   * @param onWake starts the rounds; called on an event loop
   */
  Limiter(Limits limits, LongSupplier clock, Consumer<Limiter> onWake) {
    this.limits = limits;
    this.maxIops = limits.maxIops();
    this.limitsHash = limits.json().toString().hashCode();
    this.clock = clock;
    this.onWake = onWake;
    this.commands = new LimitShare(limits.burst(), clock.getAsLong());
    this.bytes = new LimitShare(limits.burst(), clock.getAsLong());
  }

  /** Adds a session, and returns its throttle. */
  synchronized Throttle join() {
    sessions++;
    return new SessionThrottle();
  }

  /** Lowers the limit of commands for now, or restores it for 0. The servers' shares stay. */
  synchronized void lowerTo(int iops) {
    maxIops =
        iops == 0 || (limits.maxIops() != 0 && limits.maxIops() < iops) ? limits.maxIops() : iops;
  }

  /** A session has ended. */
  synchronized void leave() {
    sessions--;
  }

  synchronized boolean isAwake() {
    return isAwake;
  }

  synchronized DemandReport claim() {
    return new DemandReport(limitsHash, commands.demand(), bytes.demand());
  }

  /** The other servers at which the volume is in use. */
  synchronized Set<ServerId> sharers() {
    return Set.copyOf(others.keySet());
  }

  synchronized void receive(ServerId from, DemandReport claim) {
    if (claim.limitsHash() == limitsHash
        && others.put(from, new PeerReport(claim, clock.getAsLong())) == null) {
      commands.adoptExcess(claim.commands());
      bytes.adoptExcess(claim.bytes());
    }
  }

  /** Ends an interval and recomputes the shares; returns whether further updates are needed. */
  synchronized boolean endInterval() {
    long now = clock.getAsLong();
    others.values().removeIf(heard -> now - heard.nanos() > CLAIM_NANOS);
    List<DemandReport> claims = others.values().stream().map(PeerReport::claim).toList();
    commands.endInterval(claims.stream().map(DemandReport::commands).toList(), now);
    bytes.endInterval(claims.stream().map(DemandReport::bytes).toList(), now);
    if (!claim().isIdle()) {
      usedNanos = now;
    }
    // Some server has to remember a spent burst until it is earned back.
    boolean mustRemember =
        commands.demand().excessSeconds() + bytes.demand().excessSeconds() > 0
            && claims.stream().allMatch(DemandReport::isIdle);
    isAwake = mustRemember || now - usedNanos < REST_AFTER_NANOS;
    return isAwake;
  }

  private void wake(long now) {
    isAwake = true;
    others.clear();
    commands = new LimitShare(limits.burst(), now);
    bytes = new LimitShare(limits.burst(), now);
    onWake.accept(this);
  }

  /** In seconds of the limit; nothing if that isn't set. */
  private static double cost(long amount, long limit) {
    return limit == 0 ? 0 : Math.min(MAX_COST_SECONDS, (double) amount / limit);
  }

  /** A session has one command in line at a time, so sessions take turns. */
  private final class SessionThrottle implements Throttle {
    private boolean isInLine;
    private long length;
    private double commandPlace;
    private double bytePlace;

    @Override
    public long delayNanos(long lengthBytes) {
      synchronized (Limiter.this) {
        long now = clock.getAsLong();
        usedNanos = now;
        if (!isAwake) {
          wake(now);
          isInLine = false;
        }
        if (!isInLine) {
          length = lengthBytes;
          commandPlace = commands.bucket().take(cost(1, maxIops), now);
          bytePlace = bytes.bucket().take(cost(length, limits.maxBytesPerSecond()), now);
        }
        double seconds =
            Math.max(
                commands.bucket().secondsUntil(commandPlace, now),
                bytes.bucket().secondsUntil(bytePlace, now));
        isInLine = seconds > 0;
        return isInLine
            ? Math.max(SHORTEST_DELAY_NANOS, Math.min(LONGEST_DELAY_NANOS, (long) (seconds * 1e9)))
            : 0;
      }
    }

    @Override
    public void cancel() {
      synchronized (Limiter.this) {
        if (isInLine) {
          isInLine = false;
          commands.bucket().refund(cost(1, maxIops));
          bytes.bucket().refund(cost(length, limits.maxBytesPerSecond()));
        }
      }
    }

    /** As many as the session's part allows in a second. */
    @Override
    public int maxWaiting(long lengthBytes) {
      synchronized (Limiter.this) {
        double secondsEach =
            Math.max(
                cost(1, maxIops) / commands.bucket().rate(),
                cost(Math.max(EXPECTED_BYTES, lengthBytes), limits.maxBytesPerSecond())
                    / bytes.bucket().rate());
        return (int) Math.max(1, 1 / (secondsEach * sessions));
      }
    }
  }
}
