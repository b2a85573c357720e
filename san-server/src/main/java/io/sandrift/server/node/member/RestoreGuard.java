package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a split brain in ZooKeeper after a member's directory was restored from an old backup.
 * Safe for all threads.
 *
 * <p>The first machine was once the only voter, and a backup of its directory from that time lists
 * no other machine. The restored member therefore can't ask anybody, and the real leader contacts
 * it instead ({@link AbsentMemberNotifier}). A member that has a quorum under an older member list
 * than the leader's sets its data aside, and copies the leader's. That loses nothing, because the
 * leader has a quorum without it.
 */
final class RestoreGuard {

  private static final Logger LOG = LoggerFactory.getLogger(RestoreGuard.class);

  /** The leader calls at least once in this time. */
  private static final Duration LISTEN_FOR = Duration.ofSeconds(3);

  private static final Duration LONGEST_CALL = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ClusterDirectory directory;
  private final Machine self;

  private volatile @Nullable QuorumConfiguration newer;

  RestoreGuard(ClusterDirectory directory, Machine self) {
    this.directory = directory;
    this.self = self;
  }

  /**
   * Gives the leader time to call, if this member would need no other to form a majority.
   *
   * @param isCalled whether a connection is open, which may be the leader's
   */
  void listen(BooleanSupplier isCalled) throws IOException {
    QuorumConfiguration own = MemberConfiguration.saved(directory);
    if (own.version() == 0 || !own.hasOnlyVoter(self)) {
      return;
    }
    long start = System.nanoTime();
    while (!isOutdated()
        && System.nanoTime() - start
            < (isCalled.getAsBoolean() ? LONGEST_CALL : LISTEN_FOR).toNanos()) {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /**
   * Handles the member list from a leader to which this member isn't connected. A member that has
   * only missed a change keeps its data: ZooKeeper brings it up to date.
   */
  void onLeaderConfiguration(QuorumConfiguration leaders, boolean isLeading) {
    try {
      QuorumConfiguration own = MemberConfiguration.saved(directory);
      // A lone voter may be the restored one, and can raise its version without any other.
      boolean isOutvoted = isLeading && leaders.hasSeveralVoters();
      if (leaders.version() > own.version() && (isOutvoted || own.hasOnlyVoter(self))) {
        newer = leaders;
      }
    } catch (IOException e) {
      LOG.debug("The list of members is compared at the leader's next call", e);
    }
  }

  boolean isOutdated() {
    return newer != null;
  }

  /**
   * Sets outdated data aside. ZooKeeper must not be running.
   *
   * @return whether it did
   */
  boolean dropOutdatedData() throws IOException {
    QuorumConfiguration leaders = newer;
    if (leaders == null) {
      return false;
    }
    LOG.warn(
        "{} was restored: the other machines have a newer list of voters. ZooKeeper's data are set aside, and copied from them",
        directory.path());
    // In this order, a crash between the two leaves the old list, and the leader calls again.
    directory.saveMembers(leaders.seats());
    directory.setMemberDataAside();
    newer = null;
    return true;
  }
}
