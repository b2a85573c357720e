package io.sandrift.server.admin.query;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.MissingServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of sending a query to several servers: their replies, and the list of servers that
 * didn't reply.
 *
 * @param views the answers of those that gave one
 * @param missing the others
 */
public record GatheredReplies<A>(List<A> views, List<MissingServer> missing) {

  /** Asks all members, this server among them; waits no longer than {@link UsageQuery#TIMEOUT}. */
  public static <Q, A> GatheredReplies<A> ask(
      ServerStatus status, PeerQueries peers, Topic<Q, A> topic, Q question) {
    return from(peers.askAll(status.running(), topic, question, UsageQuery.TIMEOUT));
  }

  public static <A> GatheredReplies<A> from(Map<ServerId, PeerQueries.Reply<A>> replies) {
    List<A> views = new ArrayList<>();
    List<MissingServer> missing = new ArrayList<>();
    replies.forEach(
        (server, reply) -> {
          if (reply.view() != null) {
            views.add(reply.view());
          } else {
            missing.add(new MissingServer(server.value(), reply.missing()));
          }
        });
    return new GatheredReplies<>(views, missing);
  }
}
