package io.sandrift.server.iscsi;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.server.iscsi.login.LoginQuery;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.Trace;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The interface through which the iSCSI target asks which server should serve a login, and reports
 * when sessions begin and end. Called on event loops: must not block.
 */
public interface ClientDistribution {

  /** Serves every client at the server that it connected to. */
  ClientDistribution NONE =
      new ClientDistribution() {
        @Override
        public CompletableFuture<LoginRoute> route(
            LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
          return CompletableFuture.completedFuture(
              new LoginRoute.Here(
                  SessionIdentity.idOf(query.initiatorName().value(), query.isid(), target.name()),
                  Trace.NONE));
        }

        @Override
        public void began(Session session) {}

        @Override
        public void ended(Session session) {}
      };

  /**
   * Decides which server serves a login to a target presented here. The initiator is not
   * authenticated yet.
   *
   * @param reached this server's portal as the client addressed it; a redirect stays in that
   *     network if possible
   * @return completes within a few seconds on any thread, never with a failure
   */
  CompletableFuture<LoginRoute> route(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client);

  /**
   * As {@link #route}, for a login at a group portal. The login is neither served nor relayed
   * there, as the address may move at any time.
   */
  default CompletableFuture<LoginRoute> redirect(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
    return CompletableFuture.completedFuture(
        new LoginRoute.Unavailable("no server is known to redirect to"));
  }

  /** Every portal at which a host may log in to a target with several paths, here and elsewhere. */
  default List<TargetAddress> paths(Target target, TargetAddress reached) {
    return List.of();
  }

  /**
   * Tells another server that this one is about to relay a client's connection to it.
   *
   * @param to the other server's portal
   * @param connection the relay's source address, as the other server sees it
   * @param client the client's address
   * @return completes within about a second, never with a failure. If the other server can't be
   *     told, it judges the client by this server's address
   */
  default CompletableFuture<Void> announceRelay(
      TargetAddress to, InetSocketAddress connection, InetAddress client) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns the real client address of a connection. Called once for each connection.
   *
   * @return a different address only for a connection that another server announced as a relay
   */
  default InetAddress client(InetSocketAddress connection) {
    return connection.getAddress();
  }

  /**
   * Whether another server has a session with these names for a different CHAP user. Called after
   * the initiator has authenticated.
   *
   * @return completes within about two seconds; fails if this server can't tell
   */
  default CompletableFuture<Boolean> belongsToAnotherUser(SessionIdentity identity) {
    return CompletableFuture.completedFuture(false);
  }

  /** Called when a session has begun at this server. */
  void began(Session session);

  /** Called when a session has ended at this server, and none of its I/O is in flight. */
  void ended(Session session);
}
