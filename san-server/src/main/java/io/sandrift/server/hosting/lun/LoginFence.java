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

  /**
   * Revokes the initiators' logins at all servers except these, by taking new epochs for their
   * nexuses.
   */
  CompletableFuture<Void> revokeExceptAt(Set<ServerId> servers);

  /**
   * Makes this server's gates reject all revoked logins.
   *
   * @return completes when none of those logins' requests is in flight any more
   */
  CompletableFuture<Void> fenceRevoked();
}
