package io.sandrift.server.admin.http;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.RosterException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** The state of this server's connection to ZooKeeper. Safe for all threads. */
public interface ZooKeeperStatus {

  /** A status that always reports ZooKeeper as reachable. */
  ZooKeeperStatus ALWAYS =
      new ZooKeeperStatus() {
        @Override
        public String connectString() {
          return "";
        }

        @Override
        public Optional<Instant> awaySince() {
          return Optional.empty();
        }
      };

  /** ZooKeeper's addresses. */
  String connectString();

  /** Since when ZooKeeper has been unreachable; empty while it is reachable. */
  Optional<Instant> awaySince();

  /**
   * The error message for a request that needs ZooKeeper while it is unreachable; empty while it is
   * reachable.
   */
  default Optional<String> trouble() {
    return awaySince()
        .map(
            since ->
                "ZooKeeper at "
                    + connectString()
                    + " can't be reached from this server since "
                    + since
                    + "; mounted volumes are still served, but nothing can be created, changed,"
                    + " deleted or moved until it is back: "
                    + remedy());
  }

  /** Advice on how to make ZooKeeper reachable again. */
  default String remedy() {
    return "start it, or fix the network";
  }

  /** Blocks while a lost connection may still be a short interruption, as after an election. */
  default void awaitReconnection() {}

  /**
   * Fails if ZooKeeper is unreachable. Only in the first seconds of an outage does the request
   * wait.
   *
   * @throws Problem 503
   */
  default void require() {
    awaitReconnection();
    trouble()
        .ifPresent(
            words -> {
              throw new Problem(503, "zookeeper-away", words);
            });
  }

  /** Makes a request about the ensemble's roster, and answers 503 if ZooKeeper doesn't. */
  default <T> T ask(Supplier<T> request) {
    require();
    try {
      return request.get();
    } catch (RosterException e) {
      throw new Problem(503, "zookeeper-away", String.valueOf(e.getMessage()));
    }
  }

  /** The ensemble, if Sandrift runs it and it answers in time. Blocks for a moment. */
  default Optional<EnsembleState> ensemble() {
    return Optional.empty();
  }
}
