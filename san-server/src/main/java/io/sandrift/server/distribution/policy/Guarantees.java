package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * Narrows the servers that any policy chooses from, to keep capacity for guaranteed minimums.
 * Confined to the thread that decides.
 *
 * <ul>
 *   <li>A client with a minimum avoids busy servers. Among the rest, it goes to the server with the
 *       least guaranteed IOPS for its capacity.
 *   <li>Other clients avoid busy servers that have guarantees.
 * </ul>
 *
 * <p>No client is turned away: a rule that would leave no server is skipped.
 */
public final class Guarantees {

  /** From this predicted pressure on, a server's remaining capacity is kept for its guarantees. */
  private static final double BUSY = 0.6;

  private final Candidates candidates = new Candidates();

  /** Minimums that were placed from here and aren't in a sample yet. */
  private final PendingLoad placed = new PendingLoad();

  /**
   * Lets the policy decide among the servers that the rules allow.
   *
   * @param minIops of the client's volume; 0 for none
   */
  public Optional<Allocation> allocate(
      AllocationPolicy policy,
      AllocationRequest request,
      int minIops,
      SystemLoad load,
      Instant now) {
    candidates.take(load, request.service());
    List<ServerLoad> all = candidates.candidates(request.refused());
    List<ServerLoad> fit =
        minIops > 0
            ? withRoomFor(minIops, all, now)
            : preferably(all, server -> !isReserved(server));
    if (minIops == 0 && fit.size() == all.size()) {
      return policy.allocate(request, load, now);
    }
    Set<ServerId> avoided = new HashSet<>();
    all.forEach(server -> avoided.add(server.server()));
    fit.forEach(server -> avoided.remove(server.server()));
    Optional<Allocation> made = policy.allocate(request.avoiding(avoided), load, now);
    if (minIops > 0) {
      made.ifPresent(allocation -> placed.add(allocation.server(), minIops, now));
    }
    return avoided.isEmpty() ? made : made.map(allocation -> explained(allocation, avoided));
  }

  /** Whether more load would put the server's guarantees at risk. */
  static boolean isReserved(ServerLoad server) {
    return guaranteed(server) > 0 && server.predicted() >= BUSY;
  }

  private List<ServerLoad> withRoomFor(int minIops, List<ServerLoad> all, Instant now) {
    List<ServerLoad> calm = preferably(all, server -> server.predicted() < BUSY);
    ToDoubleFunction<ServerLoad> burden =
        server -> (guaranteed(server) + placed.pending(server, now)) / candidates.capacity(server);
    double least = calm.stream().mapToDouble(burden).min().orElse(0);
    return preferably(calm, server -> burden.applyAsDouble(server) < least + minIops / 2.0);
  }

  private static long guaranteed(ServerLoad server) {
    Sample sample = server.sample();
    return sample == null ? 0 : sample.guaranteedIops();
  }

  private static List<ServerLoad> preferably(List<ServerLoad> all, Predicate<ServerLoad> rule) {
    List<ServerLoad> left = all.stream().filter(rule).toList();
    return left.isEmpty() ? all : left;
  }

  private static Allocation explained(Allocation made, Set<ServerId> avoided) {
    return new Allocation(
        made.server(),
        made.reason() + "; guaranteed minimums ruled out " + Words.listed(avoided),
        made.numbers());
  }
}
