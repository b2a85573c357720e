package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides which replicas the periodic tick visits, so that idle replicas cost little CPU time. A
 * tick visits only those that are <em>awake</em>. A replica that waits for nothing <em>sleeps</em>
 * until it is woken: by a request, a message, a change of its role or entry, or the expiry of a
 * lease that it relies on.
 *
 * <p>No replica sleeps longer than {@link #MAX_SLEEP}, times the stretch of a lagging server. That
 * catches changes which wake nobody, such as the planner's decision to take a slow replica out of
 * the in-sync set. A late visit is safe, since each response checks its lease.
 */
final class TickSchedule {

  static final long MAX_SLEEP = Duration.ofSeconds(2).toNanos();

  static final int VISITS_PER_SLICE = 64;

  /**
   * A grant on which sleeping replicas rely.
   *
   * @param peer the secondary that has given a lease, or the primary that was promised one
   */
  record Grant(ServerRun peer, LeaseTerm term, boolean isLease) {}

  private final ReplicaEnvironment environment;
  private final ServerId self;
  private final TimeSlicer slices;

  /** Closed replicas stay here until their next visit. */
  private final Queue<Replica> awake = new ArrayDeque<>();

  /** The sleeping replicas with their wake-up times, the earliest first. */
  private final Map<Replica, Long> sleeping = new LinkedHashMap<>();

  /** A replica that is woken otherwise stays listed, and is at worst woken without need. */
  private final Map<Grant, Set<Replica>> relying = new LinkedHashMap<>();

  private boolean isInRound;

  /** How many replicas the round has yet to visit. */
  private int unvisited;

  TickSchedule(ServerId self, ReplicaEnvironment environment, Executor nextTurn) {
    this.self = self;
    this.environment = environment;
    this.slices = new TimeSlicer(VISITS_PER_SLICE, nextTurn, environment::now);
  }

  void add(Replica replica) {
    awake.add(replica);
  }

  void remove(Replica replica) {
    sleeping.remove(replica);
    relying.values().forEach(replicas -> replicas.remove(replica));
  }

  void wake(Replica replica) {
    if (sleeping.remove(replica) != null) {
      awake.add(replica);
    }
  }

  int awake() {
    return awake.size();
  }

  /** Whether a replica sleeps although it waits for something. Simulations check that. */
  boolean hasMissedAWakeUp(Replica replica) {
    Long end = sleeping.get(replica);
    return end != null && !replica.waitsForNothingUntil(end);
  }

  /** Runs another loop in the same slices. */
  <T> void forEach(Collection<T> items, Consumer<T> visit) {
    slices.forEach(items, visit);
  }

  /** Runs a task after the loops that have begun; at once if there are none. */
  void afterLoops(Runnable task) {
    slices.repeat(
        () -> {
          task.run();
          return false;
        });
  }

  void forEachAwake(Consumer<Replica> visit) {
    slices.forEach(awake, visit);
  }

  /** Wakes the primaries whose leases are from such a process of the server, and visits them. */
  void wakeLeaseHolders(ServerId server, Predicate<Long> process, Consumer<Replica> visit) {
    end(
        grant ->
            grant.isLease
                && grant.peer.server().equals(server)
                && process.test(grant.peer.number()),
        visit);
  }

  private void end(Predicate<Grant> hasEnded, Consumer<Replica> visit) {
    for (Grant grant : relying.keySet().stream().filter(hasEnded).toList()) {
      Set<Replica> replicas = relying.remove(grant);
      if (replicas != null) {
        Iterator<Replica> left = replicas.iterator();
        slices.repeat(() -> wakeNext(left, visit));
      }
    }
  }

  private boolean wakeNext(Iterator<Replica> left, Consumer<Replica> visit) {
    if (!left.hasNext()) {
      return false;
    }
    Replica replica = left.next();
    wake(replica);
    visit.accept(replica);
    return true;
  }

  /**
   * Begins a round, unless the last one is unfinished.
   *
   * @param visit ticks a replica; returns false for one that is to be forgotten
   * @param then runs after the last visit
   */
  void round(Predicate<Replica> visit, Runnable then) {
    if (isInRound) {
      return;
    }
    isInRound = true;
    long now = environment.now();
    end(grant -> !grant.term.holds(now), replica -> {});
    // A server that is short of processor time visits its sleeping replicas less often.
    long restedBy = now - (environment.stretch(self) - 1) * MAX_SLEEP;
    slices.repeat(() -> wakeIfDue(restedBy));
    slices.repeat(() -> visitNext(visit, then));
  }

  private boolean wakeIfDue(long now) {
    Iterator<Map.Entry<Replica, Long>> earliest = sleeping.entrySet().iterator();
    Map.Entry<Replica, Long> first = earliest.hasNext() ? earliest.next() : null;
    if (first == null || first.getValue() - now > 0) {
      unvisited = awake.size();
      return false;
    }
    wake(first.getKey());
    return true;
  }

  private boolean visitNext(Predicate<Replica> visit, Runnable then) {
    if (unvisited <= 0) {
      isInRound = false;
      then.run();
      return false;
    }
    unvisited--;
    Replica replica = awake.remove();
    boolean staysAwake = true; // also if its tick throws
    try {
      staysAwake = visit.test(replica) && !trySleep(replica);
    } finally {
      if (staysAwake) {
        awake.add(replica);
      }
    }
    return true;
  }

  private boolean trySleep(Replica replica) {
    long end = environment.now() + MAX_SLEEP;
    if (!replica.waitsForNothingUntil(end)) {
      return false;
    }
    Collection<Grant> grants = replica.grants();
    long now = environment.now();
    if (grants.stream().anyMatch(grant -> !grant.term.holds(now))) {
      return false;
    }
    for (Grant grant : grants) {
      relying.computeIfAbsent(grant, first -> new LinkedHashSet<>()).add(replica);
    }
    sleeping.put(replica, end);
    return true;
  }
}
