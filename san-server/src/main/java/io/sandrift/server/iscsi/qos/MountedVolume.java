package io.sandrift.server.iscsi.qos;

import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.scsi.task.HostKind;
import io.sandrift.volume.catalog.Limits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The QoS state of one volume or published snapshot at this server: its sessions, its limiter, and
 * its measured traffic. Safe for all threads.
 */
final class MountedVolume {

  /**
   * No temporary limit takes a VMFS datastore lower. Its heartbeat may wait at the host behind 128
   * commands, and has 8 s.
   */
  private static final int MIN_IOPS_OF_VMFS = 50;

  private final Consumer<Limiter> onWake;

  /** Each session, and what it had done when it was last counted. */
  private final Map<Session, Traffic> sessions = new HashMap<>(2);

  private Limits limits = Limits.NONE;
  private int loweredIops;
  private volatile @Nullable Limiter limiter;

  /** Since the last measurement, of sessions that have ended. */
  private Traffic ofEnded = Traffic.NONE;

  private Traffic total = Traffic.NONE;
  private Traffic rates = Traffic.NONE;

  MountedVolume(Consumer<Limiter> onWake) {
    this.onWake = onWake;
  }

  synchronized void add(Session session) {
    sessions.put(session, Traffic.NONE);
    if (limiter != null) {
      session.limitBy(limiter.join());
      lower(limiter);
    }
  }

  synchronized void remove(Session session) {
    Traffic counted = sessions.remove(session);
    if (counted != null) {
      ofEnded = ofEnded.plus(Traffic.of(session.counters()).minus(counted));
      if (limiter != null) {
        limiter.leave();
      }
    }
  }

  /**
   * @param loweredIops a temporary limit; 0 for none
   */
  synchronized void limitTo(Limits now, int loweredIops) {
    this.loweredIops = loweredIops;
    boolean isLimited = now.hasMaximum() || loweredIops > 0;
    if (!now.equals(limits) || isLimited == (limiter == null)) {
      limits = now;
      limiter = isLimited ? new Limiter(now, System::nanoTime, this::woke) : null;
      for (Session session : sessions.keySet()) {
        session.limitBy(limiter == null ? null : limiter.join());
      }
    }
    if (limiter != null) {
      lower(limiter);
    }
  }

  private void lower(Limiter which) {
    boolean hasFloor =
        loweredIops > 0
            && sessions.keySet().stream()
                .anyMatch(
                    session -> HostKind.of(session.identity().initiatorName()) == HostKind.ESXI);
    which.lowerTo(hasFloor ? Math.max(loweredIops, MIN_IOPS_OF_VMFS) : loweredIops);
  }

  /**
   * A session may still use a limiter that was just replaced. Takes no lock, because the caller
   * holds the limiter's.
   */
  private void woke(Limiter which) {
    if (which.equals(limiter)) {
      onWake.accept(which);
    }
  }

  /**
   * @param seconds since the last call
   */
  synchronized void measure(double seconds) {
    Traffic grown = ofEnded;
    for (Map.Entry<Session, Traffic> entry : sessions.entrySet()) {
      Traffic now = Traffic.of(entry.getKey().counters());
      if (!now.equals(entry.getValue())) {
        grown = grown.plus(now.minus(entry.setValue(now)));
      }
    }
    ofEnded = Traffic.NONE;
    if (grown.equals(Traffic.NONE)) {
      rates = Traffic.NONE;
    } else {
      total = total.plus(grown);
      rates = grown.per(seconds);
    }
  }

  synchronized Limits limits() {
    return limits;
  }

  /** Up to this moment. */
  synchronized Traffic total() {
    Traffic sum = total.plus(ofEnded);
    for (Map.Entry<Session, Traffic> entry : sessions.entrySet()) {
      sum = sum.plus(Traffic.of(entry.getKey().counters()).minus(entry.getValue()));
    }
    return sum;
  }

  /** The commands that are in flight, without those that a limit holds. */
  synchronized int inFlight() {
    return sessions.keySet().stream().mapToInt(session -> session.counters().inFlight()).sum();
  }

  /** The initiator's name of each session. */
  synchronized List<String> initiators() {
    return sessions.keySet().stream().map(session -> session.identity().initiatorName()).toList();
  }

  synchronized Traffic rates() {
    return rates;
  }

  synchronized int guaranteedIops() {
    return sessions.isEmpty() ? 0 : limits.minIops();
  }

  /** A volume is kept while its limiter is awake, so that logging in again earns no new burst. */
  synchronized boolean isUnused() {
    return sessions.isEmpty() && (limiter == null || !limiter.isAwake());
  }
}
