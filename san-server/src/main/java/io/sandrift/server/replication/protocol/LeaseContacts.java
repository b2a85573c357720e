package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import java.util.HashMap;
import java.util.Map;

/**
 * Records when each other server last granted or requested a lease, to tell a failed peer from a
 * pause of this server. The times are in {@link ReplicaEnvironment#runningTime}, which excludes
 * such pauses.
 *
 * <p>Leases expire in real time, so after a pause all of them have expired. That stops this server
 * from serving, but is no reason to remove a secondary or to take over.
 */
final class LeaseContacts {

  private record Contact(long process, long at) {}

  private final ReplicaEnvironment environment;
  private final Map<ServerId, Contact> grants = new HashMap<>();
  private final Map<ServerId, Contact> requests = new HashMap<>();

  LeaseContacts(ReplicaEnvironment environment) {
    this.environment = environment;
  }

  /**
   * Between CPU-starved servers, even a very late grant shows that its sender is healthy. It gives
   * no lease, so hosts wait meanwhile.
   *
   * @param askedAt in running time
   */
  void granted(ServerRun secondary, long askedAt) {
    boolean isStarved =
        StretchLevels.isStarved(environment.stretchSince(secondary.server(), askedAt));
    grants.put(
        secondary.server(),
        new Contact(secondary.number(), isStarved ? environment.runningTime() : askedAt));
  }

  void asked(ServerRun primary) {
    requests.put(primary.server(), new Contact(primary.number(), environment.runningTime()));
  }

  /** Whether its last lease would still hold, but for pauses here and a lack of processor time. */
  boolean hasJustGranted(ServerRun secondary) {
    return isWithin(grants, secondary, Leases.LEASE_DURATION);
  }

  /**
   * Whether the last promise to it would still hold, but for pauses here and a lack of processor
   * time.
   *
   * @param delay how much longer this replica lets others go first
   */
  boolean hasJustAsked(ServerRun primary, long delay) {
    return isWithin(requests, primary, Leases.PROMISE_DURATION + delay) && !hasRestarted(primary);
  }

  /** Whether another process of the server has answered since this one last asked. */
  private boolean hasRestarted(ServerRun primary) {
    Contact grant = grants.get(primary.server());
    Contact request = requests.get(primary.server());
    return grant != null
        && request != null
        && grant.process != primary.number()
        && grant.at - request.at > 0;
  }

  private boolean isWithin(Map<ServerId, Contact> contacts, ServerRun peer, long nanos) {
    Contact last = contacts.get(peer.server());
    return last != null
        && last.process == peer.number()
        && !environment.hasTimedOut(peer.server(), last.at, nanos);
  }
}
