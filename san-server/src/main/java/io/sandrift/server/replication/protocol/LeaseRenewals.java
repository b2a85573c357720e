package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Requests {@link Leases} from other servers, and passes the answers to the local primaries.
 *
 * <p>An answer also shows that its sender still follows all links that its current process has
 * accepted, except those that the answer names. This needs no clock. So where clocks can't be
 * relied on, one renewal confirms all reads and flushes that arrived before it was requested.
 */
final class LeaseRenewals {

  /** If fewer servers share replicas with this one, others are asked too, for {@link #delays}. */
  private static final int LEAST_ASKED = 4;

  private final ServerId self;
  private final ReplicaEnvironment environment;
  private final Leases leases;
  private final PeerDelays delays;
  private final Map<PartitionId, Replica> replicas;

  /** The servers that the last periodic renewal asked, and those added since. */
  private final Set<ServerId> asked = new HashSet<>();

  /** The servers to ask at the end of this batch, each with the replicas that wait for it. */
  private final Map<ServerId, Set<Replica>> due = new HashMap<>();

  private long next = 1;
  private long renewAt;
  private volatile boolean isWell = true;

  /**
   * @param replicas all replicas of this server; maintained by the caller
   */
  LeaseRenewals(
      ServerId self,
      ReplicaEnvironment environment,
      Leases leases,
      PeerDelays delays,
      Map<PartitionId, Replica> replicas) {
    this.self = self;
    this.environment = environment;
    this.leases = leases;
    this.delays = delays;
    this.replicas = replicas;
    this.renewAt = environment.now();
  }

  /** Returns the number that the next renewal will get. */
  long next() {
    return next;
  }

  PeerDelays delays() {
    return delays;
  }

  boolean isWell() {
    return isWell;
  }

  /**
   * @param isWell false while the store hangs; no leases are requested then
   */
  void tick(boolean isWell) {
    this.isWell = isWell;
    long now = environment.now();
    if (isWell && now - renewAt >= 0) {
      renewAt = now + Leases.RENEW;
      Map<ServerId, List<Replica>> shared = byPeer();
      Set<ServerId> running = new TreeSet<>(environment.runningServers());
      running.remove(self);
      int lacking = shared.isEmpty() ? 0 : LEAST_ASKED;
      lacking -= (int) running.stream().filter(shared::containsKey).count();
      for (ServerId server : running) {
        if (lacking > 0 && shared.putIfAbsent(server, List.of()) == null) {
          lacking--;
        }
      }
      running.retainAll(shared.keySet());
      delays.watch(running);
      asked.clear();
      asked.addAll(shared.keySet());
      shared.forEach((server, concerned) -> renew(server, concerned, true));
    }
  }

  /**
   * Groups the replicas by peer, so that a peer's answer is passed only to the replicas that it
   * shares.
   */
  private Map<ServerId, List<Replica>> byPeer() {
    Map<ServerId, List<Replica>> shared = new TreeMap<>();
    for (Replica replica : replicas.values()) {
      for (ServerId server : replica.entry().replicas()) {
        if (!server.equals(self)) {
          shared.computeIfAbsent(server, first -> new ArrayList<>()).add(replica);
        }
      }
    }
    return shared;
  }

  /**
   * Requests leases from new peers at once, since a short join ends before the next periodic
   * renewal.
   */
  void meet(PartitionEntry entry) {
    for (ServerId server : entry.replicas()) {
      if (isWell && !server.equals(self) && asked.add(server)) {
        renew(server, replicas.values(), false);
      }
    }
  }

  /**
   * Asks a server at the end of this batch. If that fails, the periodic renewal takes its place.
   */
  void renewSoon(ServerId server, Replica waiting) {
    Set<Replica> all = due.get(server);
    if (all == null) {
      all = new LinkedHashSet<>();
      due.put(server, all);
      environment.afterBatch(
          () -> renew(server, Objects.requireNonNull(due.remove(server)), false));
    }
    all.add(waiting);
  }

  private void renew(ServerId server, Collection<Replica> concerned, boolean isPeriodic) {
    if (!isWell) {
      return;
    }
    long number = next++;
    long askedAt = environment.now();
    environment.send(
        server,
        leases.ask(server),
        answer -> {
          delays.answered(server, askedAt, answer, isPeriodic);
          if (answer instanceof Answer.Granted granted) {
            granted.left().forEach((partition, link) -> heardOfLeft(server, partition, link));
            leases.granted(server, granted, number, askedAt);
            concerned.forEach(replica -> renewed(replica, server, granted));
          } else if (answer == Answer.Plain.LOST) {
            concerned.forEach(replica -> unreachable(replica, server, askedAt));
          }
        });
  }

  private void heardOfLeft(ServerId server, PartitionId partition, LinkId link) {
    Replica replica = replicas.get(partition);
    if (replica != null && replica.leading() != null) {
      replica.leading().membership().left(server, link);
    }
  }

  private static void unreachable(Replica replica, ServerId server, long askedAt) {
    PrimaryRole primaryRole = replica.leading();
    SecondaryLink member = primaryRole == null ? null : primaryRole.membership().member(server);
    if (primaryRole != null && member != null && !member.hasGrantedAfter(askedAt)) {
      member.isSilent = true;
      primaryRole.lost(member);
    }
  }

  private static void renewed(Replica replica, ServerId server, Answer.Granted granted) {
    PrimaryRole primaryRole = replica.leading();
    if (primaryRole != null) {
      primaryRole.membership().heard(server, granted.process());
      primaryRole.changed();
    }
  }
}
