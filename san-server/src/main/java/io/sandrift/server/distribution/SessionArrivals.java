package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.policy.BalancingPolicy;
import io.sandrift.server.distribution.policy.SessionMove;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the start and end of each iSCSI session on this server, and notifies the servers that are
 * waiting for the session to arrive. Confined to the {@code distribution} thread.
 */
final class SessionArrivals {

  private static final Duration NOTIFICATION_TIMEOUT = Duration.ofSeconds(1);

  private final DistributionEnvironment environment;
  private final PresentedTargets targets;
  private final ServedSessions served;
  private final SessionLists lists;
  private final SessionLocator locator;
  private final SessionAllocator allocator;
  private final PeerRpc rpc;
  private final BiConsumer<String, ServerId> onArrival;

  SessionArrivals(
      DistributionEnvironment environment,
      PresentedTargets targets,
      ServedSessions served,
      SessionLists lists,
      SessionLocator locator,
      SessionAllocator allocator,
      PeerRpc rpc,
      BiConsumer<String, ServerId> onArrival) {
    this.environment = environment;
    this.targets = targets;
    this.served = served;
    this.lists = lists;
    this.locator = locator;
    this.allocator = allocator;
    this.rpc = rpc;
    this.onArrival = onArrival;
  }

  void began(Session session, HostListener onHost) {
    SessionIdentity identity = session.identity();
    Target target = targets.find(String.valueOf(identity.targetName()));
    if (target == null || session.whenEnded().isDone()) {
      return;
    }
    @Nullable Assignment why = locator.take(identity.id());
    served.add(new ServedSessions.Served(session, target, why));
    lists.changed();
    if (!AttachmentName.isOwnClient(identity.initiatorName())
        && allocator.policy(target.service()) instanceof BalancingPolicy) {
      onHost.arrived(target.name(), isOnThisMachine(session));
    }
    DistributionMessages.Arrived notification =
        new DistributionMessages.Arrived(
            new DistributionMessages.SessionRef(
                identity.id(),
                identity.initiatorName(),
                identity.isid().toString(),
                target.name(),
                why == null ? "" : why.trace()),
            environment.self().value());
    List<ServerId> waiting = awaitingArrival(identity.id(), why);
    arrived(notification);
    rpc.askAll(waiting, DistributionMessages.ARRIVED, notification, NOTIFICATION_TIMEOUT);
  }

  void ended(Session session) {
    if (served.remove(session)) {
      lists.changed();
      locator.left(session.identity().id(), environment.self());
    }
  }

  DistributionMessages.Done moving(DistributionMessages.Moving notification) {
    locator.moving(notification);
    return DistributionMessages.Done.OK;
  }

  DistributionMessages.Done arrived(DistributionMessages.Arrived notification) {
    String session = notification.who().session();
    ServerId server = new ServerId(notification.server());
    DistributionMessages.Moving move = locator.arrived(notification.who(), server);
    if (move != null) {
      recordMove(move, server);
    }
    onArrival.accept(session, server);
    return DistributionMessages.Done.OK;
  }

  /**
   * Reports a finished move to this server's policy. If this server becomes the master, it must
   * also leave the session in place, whoever requested the move.
   */
  private void recordMove(DistributionMessages.Moving move, ServerId arrivedAt) {
    Target target = targets.find(move.who().target());
    ServerId from = new ServerId(move.from());
    if (target != null && move.to().equals(arrivedAt.value()) && !from.equals(arrivedAt)) {
      allocator.moved(
          target.service(),
          new SessionMove(move.who().session(), from, arrivedAt, "", Map.of()),
          true);
    }
  }

  private boolean isOnThisMachine(Session session) {
    return Optional.ofNullable(SessionHandover.sessionRef(session, Trace.NONE).address())
        .flatMap(environment::serverAt)
        .equals(Optional.of(environment.self()));
  }

  /**
   * The other servers that wait to be notified of a session's start. A move was announced to all
   * servers; any other login is known only to the server that the client contacted.
   *
   * @param why null if the reservation has expired, so that this server is unknown
   */
  private List<ServerId> awaitingArrival(String session, @Nullable Assignment why) {
    return why == null || why.kind() == Assignment.Kind.MOVE || locator.wasAnnounced(session)
        ? environment.othersAmong(environment.members())
        : environment.othersAmong(List.of(new ServerId(why.from())));
  }
}
