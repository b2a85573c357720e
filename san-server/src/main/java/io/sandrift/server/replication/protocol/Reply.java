package io.sandrift.server.replication.protocol;

/**
 * The callback that receives the outcome of a request to a replica, such as a write or a flush. It
 * is called once.
 */
@FunctionalInterface
public interface Reply {
  void end(RequestOutcome outcome);
}
