package io.sandrift.server.monitoring.trend;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Headroom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Estimates how much more data hosts can write for each replica count, and how much of that is
 * safe, meaning that a lost server's copies could still be rebuilt. Safe for all threads that may
 * block.
 */
public final class WritableSpace {
  private static final long SHARES_KNOWN_NANOS = Duration.ofMinutes(1).toNanos();

  private final Supplier<ClusterSpace> space;
  private final Supplier<List<Member>> members;
  private final Supplier<Set<ServerId>> holders;
  private final ProvisionedSpace provisioned;
  private final Supplier<Map<Integer, Long>> storedByCopies;

  private final Supplier<Map<ServerId, Integer>> margins;
  private volatile Map<Integer, Long> shares = Map.of();
  private volatile long askedAt;

  /**
   * @param holders the servers that have copies of which there are several
   * @param storedByCopies asks all servers what they store, by the volumes' number of copies
   * @param margins the {@link RebuildMargin} in percent, of each server that has one
   */
  public WritableSpace(
      Supplier<ClusterSpace> space,
      Supplier<List<Member>> members,
      Supplier<Set<ServerId>> holders,
      ProvisionedSpace provisioned,
      Supplier<Map<Integer, Long>> storedByCopies,
      Supplier<Map<ServerId, Integer>> margins) {
    this.margins = margins;
    this.space = space;
    this.members = members;
    this.holders = holders;
    this.provisioned = provisioned;
    this.storedByCopies = storedByCopies;
  }

  /** For each number of copies that volumes have; for two if there are none yet. */
  public List<Headroom> headroom() {
    ClusterSpace now = space.get();
    Map<Integer, Long> data = data(now);
    long maxSafe =
        tightest().map(its -> written(data) * its.getValue() / 100).orElse(Long.MAX_VALUE);
    return headroom(now, data).stream().map(its -> its.withSafeAtMost(maxSafe)).toList();
  }

  /** The server whose partitions are the first not to fit whole on the others' disks. */
  private Optional<Map.Entry<ServerId, Integer>> tightest() {
    return new TreeMap<>(margins.get()).entrySet().stream().min(Map.Entry.comparingByValue());
  }

  private static long written(Map<Integer, Long> data) {
    return data.values().stream().mapToLong(Long::longValue).sum();
  }

  private List<Headroom> headroom(ClusterSpace now, Map<Integer, Long> data) {
    Map<ServerId, String> zones = new HashMap<>();
    members.get().forEach(member -> zones.put(member.id(), member.zone()));
    Set<Integer> inUse = new TreeSet<>(provisioned.copiesInUse());
    if (inUse.isEmpty()) {
      inUse.add(now.servers().size() > 1 ? 2 : 1);
    }
    return inUse.stream()
        .map(copies -> Headroom.of(copies, now, id -> zones.getOrDefault(id, ""), data))
        .toList();
  }

  /** Empty while a server with copies is down, which has an alert of its own. */
  public Optional<Finding> shortage() {
    ClusterSpace now = space.get();
    if (!now.servers().keySet().containsAll(holders.get())) {
      return Optional.empty();
    }
    Map<Integer, Long> data = data(now);
    long written = written(data);
    List<Headroom> all = headroom(now, data);
    return all.stream()
        .flatMap(headroom -> SpaceRules.unsafe(headroom, written, now).stream())
        .findFirst()
        .or(
            () ->
                tightest()
                    .filter(
                        its ->
                            written > 0
                                && all.stream().anyMatch(each -> each.safeBytes().isPresent()))
                    .flatMap(
                        its ->
                            SpaceRules.unfit(
                                its.getKey(), written * its.getValue() / 100, written)));
  }

  /** What hosts have written, by its number of copies. */
  private Map<Integer, Long> data(ClusterSpace now) {
    long stored =
        now.servers().values().stream().mapToLong(its -> its.fullness().usedBytes()).sum();
    Map<Integer, Long> known = shares();
    double sum = Math.max(1, known.values().stream().mapToLong(Long::longValue).sum());
    Map<Integer, Long> data = new HashMap<>();
    known.forEach(
        (copies, share) -> {
          int made = Math.max(1, Math.min(copies, now.servers().size()));
          data.put(copies, (long) (stored * (share / sum) / made));
        });
    return data;
  }

  private Map<Integer, Long> shares() {
    Set<Integer> inUse = provisioned.copiesInUse();
    if (inUse.size() == 1) {
      return Map.of(inUse.iterator().next(), 1L);
    }
    if (!shares.keySet().equals(inUse) || System.nanoTime() - askedAt > SHARES_KNOWN_NANOS) {
      Map<Integer, Long> stored = inUse.isEmpty() ? Map.of() : storedByCopies.get();
      shares =
          inUse.stream()
              .collect(
                  Collectors.toMap(copies -> copies, copies -> stored.getOrDefault(copies, 1L)));
      askedAt = System.nanoTime();
    }
    return shares;
  }
}
