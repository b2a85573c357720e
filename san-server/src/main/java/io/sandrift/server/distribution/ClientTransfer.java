package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets code inside a server list client sessions and move them to other servers. The client is
 * asked to log out, logs in again, and is sent to the destination, where its I/O continues without
 * an error. Safe for all threads.
 */
public interface ClientTransfer {

  /** The sessions that this server serves. */
  CompletableFuture<List<SessionInfo>> sessionsHere();

  /** The sessions of all servers that answer. */
  CompletableFuture<List<SessionInfo>> sessions();

  /**
   * Moves a session from whichever server serves it now.
   *
   * @param session the session's id
   * @param to the destination
   * @param reason a readable sentence, kept in the log of assignments
   * @return completes when the client has arrived. Fails with {@link TransferException} if the
   *     session can't be moved or didn't arrive; the client's I/O is not harmed by that
   */
  CompletableFuture<Void> transfer(String session, ServerId to, String reason);
}
