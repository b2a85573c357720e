package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Renews the {@link Leases} that let this server act as a primary: it sends the requests to the
 * other servers, and passes their answers to the local primaries.
 *
 * <p>An answer also shows that its sender still follows all links (replication sessions from a
 * primary to a secondary) that its current process has accepted, except those that the answer
 * names. This needs no clock. So where clocks can't be relied on, one renewal confirms all reads
 * and flushes that arrived before it was requested.
 */
final class LeaseRenewals {

  /** If fewer servers share replicas with this one, others are asked too, for {@link #delays}. */
  private static final int MIN_PEERS_ASKED = 4;

  private final ServerId self;
  private final ReplicaEnvironment environment;
  private final Leases leases;
  private final PeerDelays delays;
  private final LeaseContacts contacts;
  private final Map<PartitionId, Replica> replicas;
  private final TickSchedule ticks;

  /** How many replicas each other server shares with this one. */
  private final Map<ServerId, Integer> sharing = new HashMap<>();

  /** The servers that the last periodic renewal asked, and those added since. */
  private final Set<ServerId> asked = new HashSet<>();

  /** The servers to ask at the end of this batch, each with the replicas that wait for it. */
  private final Map<ServerId, Set<Replica>> due = new HashMap<>();

  /** The last answer of each server that the awake replicas are yet to get. */
  private final Map<ServerId, Consumer<Replica>> undelivered = new HashMap<>();

  private long next = 1;
  private long renewAt;
  private volatile boolean isHealthy = true;

  /**
   * @param replicas all replicas of this server; maintained by the caller
   */
  LeaseRenewals(
      ServerId self,
      ReplicaEnvironment environment,
      Leases leases,
      PeerDelays delays,
      Map<PartitionId, Replica> replicas,
      TickSchedule ticks) {
    this.self = self;
    this.environment = environment;
    this.leases = leases;
    this.delays = delays;
    this.contacts = new LeaseContacts(environment);
    this.replicas = replicas;
    this.ticks = ticks;
    this.renewAt = environment.now();
  }

  /** Returns the number that the next renewal will get. */
  long next() {
    return next;
  }

  PeerDelays delays() {
    return delays;
  }

  LeaseContacts contacts() {
    return contacts;
  }

  boolean isHealthy() {
    return isHealthy;
  }

  /**
   * @param isHealthy false while the store hangs; no leases are requested then
   */
  void tick(boolean isHealthy) {
    this.isHealthy = isHealthy;
    long now = environment.now();
    if (isHealthy && now - renewAt >= 0) {
      renewAt = now + Leases.RENEWAL_INTERVAL;
      Set<ServerId> shared = new TreeSet<>(sharing.keySet());
      Set<ServerId> running = new TreeSet<>(environment.runningServers());
      running.remove(self);
      int lacking = shared.isEmpty() ? 0 : MIN_PEERS_ASKED;
      lacking -= (int) running.stream().filter(shared::contains).count();
      for (ServerId server : running) {
        if (lacking > 0 && shared.add(server)) {
          lacking--;
        }
      }
      running.retainAll(shared);
      delays.watch(running);
      asked.clear();
      asked.addAll(shared);
      shared.forEach(server -> renew(server, tell -> tellAwake(server, tell), true));
    }
  }

  /**
   * Counts the other servers of a replica's entry.
   *
   * @param change 1 when the replica gets the entry, -1 when it drops it
   */
  void share(PartitionState entry, int change) {
    for (ServerId server : entry.replicas()) {
      if (!server.equals(self)) {
        sharing.merge(server, change, Integer::sum);
        sharing.remove(server, 0);
      }
    }
  }

  /**
   * Requests leases from new peers at once, since a short resync ends before the next periodic
   * renewal.
   */
  void requestFromNewPeers(PartitionState entry) {
    for (ServerId server : entry.replicas()) {
      if (isHealthy && !server.equals(self) && asked.add(server)) {
        renew(server, tell -> tellAwake(server, tell), false);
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
          () -> renew(server, Objects.requireNonNull(due.remove(server))::forEach, false));
    }
    all.add(waiting);
  }

  /**
   * @param concerned visits the replicas that get the answer. Sleeping ones get it only if it ends
   *     their link.
   */
  private void renew(ServerId server, Consumer<Consumer<Replica>> concerned, boolean isPeriodic) {
    if (!isHealthy) {
      return;
    }
    long number = next++;
    long askedAt = environment.now();
    long askedAtRunning = environment.runningTime();
    environment.send(
        server,
        leases.ask(server),
        answer -> {
          delays.answered(server, askedAt, askedAtRunning, answer, isPeriodic);
          if (answer instanceof Answer.Granted granted) {
            granted.left().forEach((partition, link) -> heardOfLeft(server, partition, link));
            leases.granted(server, granted, number, askedAt);
            contacts.granted(new ServerRun(server, granted.process()), askedAtRunning);
            Consumer<Replica> tell = replica -> renewed(replica, server, granted);
            concerned.accept(tell);
            ticks.wakeLeaseHolders(server, process -> process != granted.process(), tell);
          } else if (answer == Answer.Plain.LOST) {
            Consumer<Replica> tell = replica -> unreachable(replica, server, askedAt);
            concerned.accept(tell);
            ticks.wakeLeaseHolders(server, process -> true, tell);
          }
        });
  }

  /** The answers that arrive during other loops share one pass. */
  private void tellAwake(ServerId server, Consumer<Replica> tell) {
    boolean isPassDue = !undelivered.isEmpty();
    undelivered.put(server, tell);
    if (!isPassDue) {
      ticks.afterLoops(this::passAnswersOn);
    }
  }

  private void passAnswersOn() {
    Map<ServerId, Consumer<Replica>> answers = Map.copyOf(undelivered);
    undelivered.clear();
    ticks.forEachAwake(
        replica -> {
          for (ServerId server : replica.entry().replicas()) {
            answers.getOrDefault(server, none -> {}).accept(replica);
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
      member.noteSilence();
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
