package io.sandrift.server.monitoring.waits;

import io.netty.util.concurrent.EventExecutor;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.LinkReading;
import io.sandrift.server.net.peer.PeerLinks;
import io.sandrift.server.store.health.RequestLatencies;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * Probes a running server: times some of the store's requests, pings the peers that it has sent
 * requests to, and sets timers on the event loops to see how late they fire. The number of probes
 * doesn't grow with the number of commands.
 */
public final class ServerProbes implements Probes {

  private static final int TIMERS = 8;
  private static final long TIMER_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(113);

  /** An event loop rounds its sleep up to a millisecond. */
  static final long TIMER_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** One standstill, such as a paused process, counts only this much. */
  static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int ENOUGH_SEGMENTS = 50;

  private final Iterable<EventExecutor> loops;
  private final PeerLinks peers;
  private final DiskProbe disk;
  private final Predicate<ServerId> isCongested;
  private long peerFailures;

  /** Guarded by this. */
  private Mean delays = new Mean();

  /** Guarded by this. */
  private Map<ServerId, Peer> links = new HashMap<>();

  private static final class Peer {
    private final Mean roundTrips = new Mean();
    private long sent;
    private long resent;

    /** One lost packet among few is no loss rate. */
    double loss() {
      return (double) resent / Math.max(ENOUGH_SEGMENTS, sent);
    }
  }

  private static final class Mean {
    private long nanos;
    private int count;

    void add(long more) {
      nanos += Math.max(0, Math.min(MAX_NANOS, more));
      count++;
    }

    double seconds() {
      return count == 0 ? 0 : nanos / 1e9 / count;
    }
  }

  /**
   * @param isCongested whether a peer's own link is full, so that its pings say nothing about ours
   */
  public ServerProbes(
      Iterable<EventExecutor> loops,
      PeerLinks peers,
      RequestLatencies disk,
      Predicate<ServerId> isCongested) {
    this.isCongested = isCongested;
    this.loops = loops;
    this.peers = peers;
    this.disk = new DiskProbe(disk);
  }

  @Override
  public Readings endWindow(boolean isBusy) {
    double delay;
    Map<ServerId, Peer> probed;
    synchronized (this) {
      delay = delays.seconds();
      probed = links;
      delays = new Mean();
      links = new HashMap<>();
    }
    probed.keySet().removeIf(isCongested);
    DiskProbe.Result requests = disk.endWindow();
    long failedBefore = peerFailures;
    peerFailures = peers.failedRequests();
    if (isBusy) {
      loops.forEach(this::setTimers);
      peers.probe(this::pinged);
    }
    return new Readings(
        typical(probed.values(), peer -> peer.roundTrips.seconds()),
        requests.meanSeconds(),
        requests.inStore(),
        delay,
        peerFailures - failedBefore,
        typical(probed.values(), Peer::loss));
  }

  /** The lower median, because one slow peer is that peer's trouble. */
  private static double typical(Collection<Peer> probed, ToDoubleFunction<Peer> figure) {
    double[] sorted = probed.stream().mapToDouble(figure).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
  }

  private void setTimers(EventExecutor loop) {
    try {
      for (int timer = 1; timer <= TIMERS; timer++) {
        long due = System.nanoTime() + timer * TIMER_SPACING_NANOS;
        loop.schedule(
            FaultHandler.guarded(() -> fired(due)),
            timer * TIMER_SPACING_NANOS,
            TimeUnit.NANOSECONDS);
      }
    } catch (RejectedExecutionException stopping) {
      // Nothing needs to be measured any more.
    }
  }

  private void fired(long dueNanos) {
    long late = System.nanoTime() - dueNanos - TIMER_SLACK_NANOS;
    synchronized (this) {
      delays.add(late);
    }
  }

  private synchronized void pinged(ServerId id, LinkReading reading) {
    Peer peer = links.computeIfAbsent(id, any -> new Peer());
    peer.roundTrips.add(reading.roundTripNanos());
    peer.sent += reading.sentSegments();
    peer.resent += reading.resentSegments();
  }
}
