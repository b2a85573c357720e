package io.sandrift.server.monitoring.waits;

import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.sample.Waits;
import java.util.Collection;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes a server's {@link Waits} for each sampling window, from its sessions and probes: how
 * long commands wait for the hosts' link, other servers, the disks and the processors. Confined to
 * one thread.
 */
public final class WaitSampler {

  /** A lost packet can stop its connection for TCP's shortest timeout, and so can its answer. */
  private static final double LOSS_SECONDS = 0.4;

  /** Failures count in full at this many per second or more. */
  private static final double FREQUENT_FAILURES = 5;

  /** Fewer failures than this share of all are due to windows that end between two counts. */
  private static final double STRAY_FAILURES = 0.1;

  /** How often a ping, or a request to the disk, waits for a processor on its way. */
  private static final int SCHEDULINGS_PER_PING = 3;

  private static final int SCHEDULINGS_PER_REQUEST = 2;

  private final Probes probes;
  private final SmoothedReading roundTrip = new SmoothedReading();
  private final SmoothedReading losses = new SmoothedReading();
  private final SmoothedReading disk = new SmoothedReading();
  private final SmoothedReading diskRequests = new SmoothedReading();
  private final SmoothedReading loopDelay = new SmoothedReading();
  private final SmoothedReading processor = new SmoothedReading();

  /** The share of the failures that began here and not at another server. */
  private double ownFailures;

  /**
   * A server's activity in one window.
   *
   * @param sessions all of its sessions
   * @param addresses the address from which each session comes
   * @param heldByHosts the commands in flight that wait for their own connection
   * @param failures the sessions' failed commands
   * @param requestsPerSecond the requests to its partitions, from here and from other servers
   */
  public record Activity(
      Collection<SessionLoad> sessions,
      Function<SessionLoad, String> addresses,
      double heldByHosts,
      long failures,
      double requestsPerSecond) {}

  public WaitSampler(Probes probes) {
    this.probes = probes;
  }

  /**
   * Ends a window.
   *
   * @param known the server's impairment so far, if any
   * @param theirDelayMillis how late the other servers' event loops run
   */
  public Waits sample(Activity activity, @Nullable Impairment known, double theirDelayMillis) {
    double commands = 0;
    double onLink = 0;
    double failing = 0;
    for (SessionLoad session : activity.sessions()) {
      commands += session.operationsPerSecond();
      onLink += session.outstanding() - session.queue();
      failing += session.operationsPerSecond() * session.failedShare();
    }
    double work = Math.max(commands, activity.requestsPerSecond());
    Probes.Readings read = probes.endWindow(work >= 1);
    double delay = loopDelay.after(read.processorSeconds());
    // A ping waits for the processors at both ends.
    double ping =
        roundTrip.after(read.peersSeconds())
            - SCHEDULINGS_PER_PING * schedulingDelay(Math.max(delay, theirDelayMillis / 1000));
    double pingMillis = ping <= 0 ? 0 : weightedMillis(ping, commands * ping);
    double lost = LOSS_SECONDS * read.peerLoss();
    double lossMillis = losses.after(weightedMillis(lost, commands * lost));
    double request = disk.after(read.diskSeconds());
    double onDisk = request - SCHEDULINGS_PER_REQUEST * schedulingDelay(delay);
    double requests = diskRequests.after(read.diskRequests());
    double diskMillis = onDisk <= 0 ? 0 : weightedMillis(onDisk, requests * onDisk / request);
    double processorMillis =
        processor.after(weightedMillis(read.processorSeconds(), work * read.processorSeconds()));
    if (activity.failures() > 0) {
      double own = 1 - (double) read.peerFailures() / activity.failures();
      ownFailures = own < STRAY_FAILURES ? 0 : own;
    }
    ServerWaitEstimate estimate = new ServerWaitEstimate(activity.sessions(), activity.addresses());
    Bottleneck cause = known == null ? null : known.cause();
    return new Waits(
        weightedMillis(estimate.linkMillis(cause == Bottleneck.LINK) / 1000, onLink),
        Math.max(lossMillis, pingMillis),
        diskMillis,
        processorMillis,
        estimate.failedShare(cause == Bottleneck.ERRORS)
            * ownFailures
            * Math.min(1, failing / FREQUENT_FAILURES),
        onLink,
        activity.heldByHosts(),
        null,
        0,
        1000 * delay);
  }

  /** One wait for a processor. The timers that measure it don't show its first millisecond. */
  private static double schedulingDelay(double delaySeconds) {
    return delaySeconds + Math.min(delaySeconds, ServerProbes.TIMER_SLACK_NANOS / 1e9);
  }

  /** A wait in milliseconds. One slow request now and then is no load, so it counts less. */
  private static double weightedMillis(double seconds, double waiting) {
    return 1000 * seconds * Math.min(1, waiting);
  }
}
