package io.sandrift.server.scsi.task;

import java.util.concurrent.CompletableFuture;

/**
 * An I_T nexus that is attached to a SCSI device server: the handle through which one session
 * submits its commands. Its methods are called on one thread at a time, the one that owns the
 * session.
 */
public interface Nexus extends AutoCloseable {

  NexusId id();

  /**
   * Checks and begins a command. Invalid input from the initiator never causes an exception; it
   * gives a {@link Execution.Done} with sense data.
   */
  Execution start(Command command);

  /**
   * Prepares an orderly logout, when none of the initiator's commands is in flight. Releases the
   * state that ends with the nexus, so that it is free on all servers by the time the logout is
   * confirmed.
   *
   * @return completes when the state is released, or after a timeout; never fails
   */
  default CompletableFuture<Void> leave() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * The session is over, so its reads and writes in flight are not retried. {@link #close} follows.
   */
  default void abandon() {}

  /**
   * Ends the nexus and its RESERVE reservation; persistent reservations stay. May be called twice.
   */
  @Override
  void close();
}
