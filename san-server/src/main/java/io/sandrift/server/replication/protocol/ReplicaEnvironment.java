package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicas' access to a clock, the other servers, and the entries in ZooKeeper. Answers come
 * later, on the thread that drives the replicas.
 */
public interface ReplicaEnvironment {

  /** A monotonic clock that goes on while the process is paused, in nanoseconds. */
  long now();

  /**
   * Sends a message; it may arrive late, or after later ones, or not at all.
   *
   * @param then gets LOST once that is known; while it isn't, nothing
   */
  void send(ServerId server, Message message, Consumer<Answer> then);

  /** Whether a server's version understands the messages that compare copies. */
  default boolean knowsDigests(ServerId server) {
    return true;
  }

  /** Runs something once the requests that have arrived together were all handed in. */
  default void afterBatch(Runnable then) {
    then.run();
  }

  /**
   * Replaces an entry if it still has the epoch of {@code from}.
   *
   * @param then gets the entry as it was read after that, or nothing if ZooKeeper can't be asked;
   *     the change may be made then, even later
   */
  void change(
      PartitionId partition,
      PartitionEntry from,
      PartitionEntry to,
      Consumer<Optional<PartitionEntry>> then);

  /**
   * Shuts out the logins that have ended or were replaced: the former primary may have been the
   * only one to know.
   *
   * @param then run once that is done; it waits for ZooKeeper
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
   * {@link Freshness}.
   *
   * @param then gets false if that failed
   */
  void raiseCounter(Consumer<Boolean> then);

  /**
   * Has a piece of a join copied when its turn has come.
   *
   * @param inSync how many copies the partition has; the fewest go first
   * @param copy calls what it gets once, at its end, with what it has sent, or null
   */
  void inTurn(
      PartitionId partition, ServerId to, int inSync, Consumer<Consumer<@Nullable Content>> copy);

  /** A replica has another role. */
  void changed(PartitionId partition, Replica.Role role, long epoch, String reason);
}
