package io.sandrift.server.net.peer;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.load.task.RunningClock;
import io.sandrift.load.task.StretchHistory;
import io.sandrift.load.task.StretchLevels;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Computes the factor by which timeouts for another server's answers are lengthened, so that a
 * server that is only short of processor time isn't treated as failed. An answer is late if either
 * end is short of processor time, so each server reports its own {@link ProcessorLag} in its pings,
 * and the larger factor counts. A longer timeout only delays a failover, and so is always safe.
 * Safe for all threads.
 */
public final class TimeoutStretch {
  /** A report expires after this time, multiplied by its own factor. */
  private static final Duration VALIDITY = Duration.ofSeconds(2);

  /** A server counts as reachable for this long after a ping, or after the answer to one. */
  private static final Duration REACHABLE_FOR = Duration.ofSeconds(10);

  private record Report(int stretch, long expiresAt) {}

  private final IntSupplier own;
  private final LongSupplier runningTime;

  /** Only of servers that lag. */
  private final Map<ServerId, Report> reports = new ConcurrentHashMap<>();

  /** When each server last reported, in running time. */
  private final Map<ServerId, Long> reportedAt = new ConcurrentHashMap<>();

  /** The past factors for each server's answers; only of those that have had one above 1. */
  private final Map<ServerId, StretchHistory> histories = new ConcurrentHashMap<>();

  /** The servers whose port has refused the last connection. They are down, not late. */
  private final Set<ServerId> down = ConcurrentHashMap.newKeySet();

  public TimeoutStretch() {
    this(ProcessorLag.SYSTEM::stretch, RunningClock.SYSTEM);
  }

  public TimeoutStretch(IntSupplier own, LongSupplier runningTime) {
    this.own = own;
    this.runningTime = runningTime;
  }

  /** This server's own factor. */
  public int own() {
    return own.getAsInt();
  }

  /** Notes the factor that a server has reported. Older versions report 0. */
  public void report(ServerId server, int stretch) {
    remember(server, of(server)); // The former report has applied until now.
    reportedAt.put(server, runningTime.getAsLong());
    int limited = Math.min(stretch, StretchLevels.MAX);
    if (limited <= 1) {
      reports.remove(server);
    } else {
      long expiresAt = runningTime.getAsLong() + limited * VALIDITY.toNanos();
      reports.put(server, new Report(limited, expiresAt));
    }
  }

  private void remember(ServerId server, int stretch) {
    if (StretchLevels.isLagging(stretch)) {
      histories
          .computeIfAbsent(server, first -> new StretchHistory())
          .note(stretch, runningTime.getAsLong());
    }
  }

  /** Notes whether a server's port has refused a connection, or has accepted one. */
  void setDown(ServerId server, boolean isDown) {
    if (isDown) {
      reports.remove(server);
      histories.remove(server);
      down.add(server);
    } else {
      down.remove(server);
    }
  }

  /** Forgets the reports of servers that ZooKeeper no longer lists. */
  public void retainOnly(Set<ServerId> registered) {
    reports.keySet().retainAll(registered);
    reportedAt.keySet().retainAll(registered);
    histories.keySet().retainAll(registered);
  }

  /** How many servers are short of processor time, this one included. */
  public long laggingServers() {
    return reports.keySet().stream().map(this::reportedBy).filter(StretchLevels::isLagging).count()
        + (StretchLevels.isLagging(own()) ? 1 : 0);
  }

  /** The factor that another server has reported for itself; 1 once that has expired. */
  public int reportedBy(ServerId server) {
    Report report = reports.get(server);
    return report == null || runningTime.getAsLong() - report.expiresAt > 0 ? 1 : report.stretch;
  }

  /** The factor for the answers of one server. */
  public int of(ServerId server) {
    return down.contains(server) ? 1 : Math.max(own(), reportedBy(server));
  }

  /**
   * The factor for a timeout that began at that running time: the largest since then, as far as
   * {@link StretchHistory} remembers.
   */
  public int since(ServerId server, long beganAt) {
    int current = of(server);
    remember(server, current);
    StretchHistory history = histories.get(server);
    return history == null
        ? current
        : Math.max(current, history.largestSince(beganAt, runningTime.getAsLong()));
  }

  /** Whether pings still pass between that server and this one. */
  public boolean isReachable(ServerId server) {
    Long at = reportedAt.get(server);
    return at != null && runningTime.getAsLong() - at < REACHABLE_FOR.toNanos();
  }

  /** The factor for work that involves any server. */
  public int ofAll() {
    return reports.keySet().stream().mapToInt(this::of).max().orElseGet(this::own);
  }
}
