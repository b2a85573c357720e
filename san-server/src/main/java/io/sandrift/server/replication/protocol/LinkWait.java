package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import java.time.Duration;

/**
 * Decides how long a secondary waits for its primary to open a link (a replication session), before
 * it takes over. A takeover would drop the copy of a primary that is only late. All times are in
 * {@link ReplicaEnvironment#runningTime}, so a pause of this server doesn't use them up. Safety
 * doesn't depend on this wait; it depends on {@link Replica#promise}.
 */
final class LinkWait {

  /** How long a primary that answers may take to open a link. */
  private static final long TIMEOUT = Duration.ofSeconds(3).toNanos();

  private final ReplicaEnvironment environment;
  private long beganAt;
  private long promiseEndsAt;

  /** Whether a member is known to be becoming primary. */
  private boolean isLinkAnnounced;

  LinkWait(ReplicaEnvironment environment) {
    this.environment = environment;
    this.beganAt = environment.runningTime();
  }

  /** Notes that another member is becoming primary, and will open a link. */
  void expectLink() {
    isLinkAnnounced = true;
    beganAt = environment.runningTime();
  }

  /** Begins the wait again, since the primary has shown that it is working. */
  void restart(ServerId primary) {
    expireIfDue(primary);
    beganAt = environment.runningTime();
  }

  void linkOpened() {
    isLinkAnnounced = false;
  }

  void promisedFor(long nanos) {
    promiseEndsAt = environment.runningTime() + nanos;
  }

  /** Ends the wait for an announced link. It then stays ended, even if the stretch grows. */
  void expireIfDue(ServerId primary) {
    isLinkAnnounced = isLinkAnnounced && isWithinTimeout(primary);
  }

  boolean isLinkExpected() {
    return isLinkAnnounced;
  }

  private boolean isWithinTimeout(ServerId primary) {
    return !environment.hasTimedOut(primary, beganAt, TIMEOUT);
  }

  /** Whether a primary that answers may not have had the processor time to open its link. */
  boolean isPrimaryLagging(ServerId primary, int stretch) {
    int largest = Math.max(stretch, environment.stretchSince(primary, beganAt));
    return StretchLevels.isLagging(largest) && isWithinTimeout(primary);
  }

  /**
   * Whether the last promise would still hold, but for pauses here and a lack of processor time.
   *
   * @param delay how much longer this replica lets others go first
   */
  boolean isWithinStretchedPromise(ServerId primary, long delay, int stretch) {
    int largest =
        Math.max(
            stretch, environment.stretchSince(primary, promiseEndsAt - Leases.PROMISE_DURATION));
    long extra = (Leases.PROMISE_DURATION + delay) * largest - Leases.PROMISE_DURATION;
    return promiseEndsAt + extra - environment.runningTime() > 0;
  }
}
