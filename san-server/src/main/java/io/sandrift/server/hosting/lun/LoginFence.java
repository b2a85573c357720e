package io.sandrift.server.hosting.lun;

import io.sandrift.load.membership.ServerId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Fences a volume against writes admitted by a server that can't be asked to abort them. Such a
 * write may wait in a socket, at a partition or in a paused process. It would land after the
 * response to PREEMPT AND ABORT or a reset. Thread-safe and non-blocking.
 */
public interface LoginFence {

  /** The servers at which the volume's requests are carried out. */
  Set<ServerId> primaries();

  /** Takes new epochs for the initiators' nexuses that are logged in at none of these servers. */
  CompletableFuture<Void> revokeExceptAt(Set<ServerId> servers);

  /**
   * Shuts this server's gates to all logins that are valid no longer.
   *
   * @return completes when nothing that these gates had admitted is under way
   */
  CompletableFuture<Void> shutOutRevoked();
}
