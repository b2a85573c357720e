package io.sandrift.server.replication.protocol;

/** Told once how a request ended. */
@FunctionalInterface
public interface Reply {
  void end(RequestOutcome outcome);
}
