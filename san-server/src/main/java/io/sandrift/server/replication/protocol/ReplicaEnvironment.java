package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replication protocol's interface to the outside world: clocks, the other servers, and the
 * partitions' entries in ZooKeeper. Servers and simulations implement it. Callbacks run later, on
 * the thread that drives the replicas.
 */
public interface ReplicaEnvironment {
  /**
   * Added to each timeout for a starved server that {@linkplain #answersPings answers pings}. A
   * common minimum wouldn't do: the order of the timeouts decides which server acts first.
   */
  long EXTRA_TIME_IF_STARVED = Duration.ofSeconds(20).toNanos();

  /** A monotonic clock that keeps running while the process is paused, in nanoseconds. */
  long now();

  /**
   * A clock that stands still while the process is paused. Timeouts that blame another server use
   * it. They may only delay a removal or a takeover; leases need {@link #now}.
   */
  long runningTime();

  /** Whether this process has resumed from a pause of a second or more within this time. */
  boolean hasPausedWithin(long nanos);

  /**
   * The factor for the timeouts that blame this server: above 1 while it or the local server is
   * short of processor time. It never applies to leases.
   */
  int stretch(ServerId server);

  /**
   * The largest {@link #stretch} since that {@link #runningTime}. A timeout must not shrink when a
   * shortage ends, because its request is still queued then.
   */
  int stretchSince(ServerId server, long since);

  /**
   * Whether pings still pass between that server and the local one. Pings have their own thread,
   * whereas lease requests may wait behind the work of thousands of replicas.
   */
  boolean answersPings(ServerId server);

  /** Whether a timeout that began at that {@link #runningTime} has passed, for this server. */
  default boolean hasTimedOut(ServerId server, long since, long timeout) {
    long waited = runningTime() - since;
    if (waited <= timeout) {
      return false;
    }
    int stretch = stretchSince(server, since);
    boolean getsExtraTime = StretchLevels.isStarved(stretch) && answersPings(server);
    return waited > timeout * stretch + (getsExtraTime ? EXTRA_TIME_IF_STARVED : 0);
  }

  /**
   * Sends a message. It may arrive late, out of order, or not at all.
   *
   * @param then gets the answer, or LOST once the connection is known to be broken; it isn't called
   *     until then
   */
  void send(ServerId server, Message message, Consumer<Answer> then);

  /** The servers that ZooKeeper lists as running. */
  default Set<ServerId> runningServers() {
    return Set.of();
  }

  /** Whether a server was removed and has stopped, so that nothing can be had from it any more. */
  default boolean hasLeft(ServerId server) {
    return false;
  }

  /**
   * Whether a write that its host may have abandoned is still in flight here. Until it ends, nobody
   * may read the partition.
   */
  default boolean hasAbandonedWrites(PartitionId partition) {
    return false;
  }

  /**
   * Whether a replica is to be kept out of the in-sync set because it is slow.
   *
   * @param others how many replicas are in sync without it, this server's included
   */
  default boolean isExcludedAsSlow(PartitionId partition, ServerId server, int others) {
    return false;
  }

  /** How many replicas the partition is meant to have. A move adds one for a while. */
  default int wantedReplicas(PartitionId partition) {
    return Integer.MAX_VALUE;
  }

  /** Reports how long a server took to answer a periodic renewal of leases. */
  default void answeredAfter(ServerId server, long nanos) {}

  /** Runs a task after all requests of the current batch have been submitted. */
  default void afterBatch(Runnable then) {
    then.run();
  }

  /** Finds whether the partition may have acknowledged writes that aren't durable. */
  void mayHaveCachedWrites(PartitionId partition, Consumer<Boolean> then);

  /**
   * Replaces an entry if it still has the epoch of {@code from}.
   *
   * @param then gets the entry as read afterwards, or nothing if ZooKeeper is unreachable. In that
   *     case the change may have been made, or may still be made later.
   */
  void change(
      PartitionId partition,
      PartitionState from,
      PartitionState to,
      Consumer<Optional<PartitionState>> then);

  /**
   * Fences the logins that have ended or were replaced, since only the former primary may have
   * known of them.
   *
   * @param then runs once that is done, which needs ZooKeeper
   */
  void fence(PartitionId partition, Runnable then);

  /**
   * Saves the partition's entry on this server's disk, as ZooKeeper has it now. {@link #fence} does
   * that too.
   *
   * @param then run once that is done; it waits for ZooKeeper
   */
  void saveEntry(PartitionId partition, Runnable then);

  /**
   * Raises this server's counter, so that any earlier copy of its disk is recognised as old; see
   * {@link RestoreDetection}.
   *
   * @param then gets false if that failed
   */
  void raiseCounter(Consumer<Boolean> then);

  /** How many neighbouring grains a resync may copy in one transfer. */
  int longestRun(PartitionId partition, ServerId to);

  /**
   * Queues the copying of some grains of a resync, or their mere reading if they go to this server.
   *
   * @param inSync how many in-sync replicas the partition has; partitions with the fewest go first
   * @param copy copies the grains, and then calls its argument once, with the content sent or null
   */
  void scheduleCopy(
      PartitionId partition,
      ServerId to,
      int inSync,
      int grains,
      Consumer<Consumer<@Nullable Content>> copy);

  /** Reports that a resync has finished this many more grains, whether or not it sent them. */
  default void resyncAdvanced(int grains) {}

  /** Reports that unverified blocks can't be read until this server answers, or has left. */
  default void awaitsReplica(PartitionId partition, ServerId server) {}

  /** Reports that a replica's role has changed. */
  void changed(PartitionId partition, Replica.Role role, long epoch, String reason);

  /** Reports that a replica has found one of its invariants broken. A simulation ends here. */
  default void wentOutOfService(PartitionId partition, String flaw) {
    throw new IllegalStateException("partition " + partition.number() + ": " + flaw);
  }
}
