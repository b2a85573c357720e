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
 * The target's interface for deciding which server serves a client. Called on event loops: must not
 * block.
 */
public interface ClientDistribution {

  /** Serves everybody where they arrive. */
  ClientDistribution NONE =
      new ClientDistribution() {
        @Override
        public CompletableFuture<LoginRoute> route(
            LoginQuery query, Target target, TargetAddress reached) {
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
   * Where a login belongs whose target is presented here. It has proven nothing yet.
   *
   * @param reached the portal of this server that the client has connected to, as it knows it: it
   *     is sent on within that network, if it can be
   * @return completes within a few seconds on any thread, never with a failure
   */
  CompletableFuture<LoginRoute> route(LoginQuery query, Target target, TargetAddress reached);

  /**
   * As {@link #route}, for a login at a group portal. It is neither served nor carried there, as
   * the address may move on at any time.
   */
  default CompletableFuture<LoginRoute> redirect(
      LoginQuery query, Target target, TargetAddress reached) {
    return CompletableFuture.completedFuture(
        new LoginRoute.Unavailable("no server is known to redirect to"));
  }

  /** Every portal at which a host may log in to a target with several paths, here and elsewhere. */
  default List<TargetAddress> paths(Target target) {
    return List.of();
  }

  /**
   * This server is about to carry a client's connection to another.
   *
   * @param to the other's portal
   * @param connection where the other sees it come from
   * @param client where the client is
   * @return completes within a second or so, never with a failure: when the other knows, or can't
   *     be told, in which case it judges the client by this server's address
   */
  default CompletableFuture<Void> carries(
      TargetAddress to, InetSocketAddress connection, InetAddress client) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Where the client is whose connection comes from there; asked once for each connection.
   *
   * @return another address only for a connection that another server said it carries
   */
  default InetAddress client(InetSocketAddress connection) {
    return connection.getAddress();
  }

  /**
   * Whether another server serves a session with these names that somebody else has logged in to.
   * Asked when the initiator has proven who it is.
   *
   * @return completes within a second or so, never with a failure
   */
  default CompletableFuture<Boolean> isAnotherUsers(SessionIdentity identity) {
    return CompletableFuture.completedFuture(false);
  }

  /** A session is served here from now on. */
  void began(Session session);

  /** A session is served here no longer, and none of its I/O is under way. */
  void ended(Session session);
}
