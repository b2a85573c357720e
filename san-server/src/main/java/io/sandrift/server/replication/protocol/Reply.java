package io.sandrift.server.replication.protocol;

/** Receives the outcome of a request, once. */
@FunctionalInterface
public interface Reply {
  void end(RequestOutcome outcome);
}
