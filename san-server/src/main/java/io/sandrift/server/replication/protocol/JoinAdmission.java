package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many resyncs this server is starting with each other server. A server that returns may
 * have thousands of replicas to resync. If all began at once, their messages would delay the lease
 * renewals and the hosts' writes on the same connection, and more replicas would be dropped.
 */
final class JoinAdmission {
  static final int MAX_IN_FLIGHT = 32;

  private static final class Target {
    final Set<Replica> waiting = new LinkedHashSet<>();
    int inFlight;

    /** Whether the last request got no answer. One at a time then finds out when it is back. */
    boolean isUnreachable;

    boolean isFull() {
      return inFlight >= (isUnreachable ? 1 : MAX_IN_FLIGHT);
    }
  }

  private final Map<ServerId, Target> targets = new HashMap<>();
  private final ReplicaEnvironment environment;

  JoinAdmission(ReplicaEnvironment environment) {
    this.environment = environment;
  }

  /** Whether a primary may open a link now. If so, {@link #ended} must follow. */
  boolean mayBegin(ServerId server, Replica primary) {
    Target target = targets.computeIfAbsent(server, first -> new Target());
    if (target.isFull()) {
      target.waiting.add(primary);
      return false;
    }
    target.waiting.remove(primary);
    target.inFlight++;
    return true;
  }

  /** The request to open a link has been answered, has failed, or was abandoned. */
  void ended(ServerId server, Answer answer) {
    Target target = targets.get(server);
    if (target != null) {
      target.inFlight--;
      target.isUnreachable = answer == Answer.Plain.LOST;
      if (!target.isUnreachable && !target.waiting.isEmpty()) {
        environment.afterBatch(() -> admitWaiting(target));
      }
    }
  }

  /** Primaries ask again at their next tick anyway, but that would limit the rate. */
  private void admitWaiting(Target target) {
    while (!target.isFull() && !target.waiting.isEmpty()) {
      Iterator<Replica> oldest = target.waiting.iterator();
      Replica next = oldest.next();
      oldest.remove();
      PrimaryRole role = next.leading();
      if (role != null && next.renewals().isWell()) {
        role.membership().beginResyncs();
      }
    }
  }

  /** A replica was closed. */
  void forget(Replica replica) {
    targets.values().forEach(target -> target.waiting.remove(replica));
  }
}
