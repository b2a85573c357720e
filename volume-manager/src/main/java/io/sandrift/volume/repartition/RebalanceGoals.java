package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.repartition.PlanDraft.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a draft repartition plan the moves for the two goals of {@code --rebalance}: even use of
 * capacity, and even load.
 */
final class RebalanceGoals {

  /** Pressure below which requests don't wait. */
  private static final double LOW = 0.3;

  /** Load is moved off a server while its pressure is at least this many times the mean. */
  private static final double IMBALANCE = 1.15;

  private static final double MIN_GAIN = 0.01;

  /** For how long the present load is trusted to last. */
  private static final double HORIZON_SECONDS = 600;

  /** The pressure that copying puts on its two servers together. */
  private static final double COPYING = 0.4;

  private static final double DEFAULT_BYTES_PER_SECOND = 50e6;
  private static final int MAX_EXCHANGES = 256;

  /** How many destinations, hot partitions and cold partitions are tried for one exchange. */
  private static final int CANDIDATES = 32;

  /** A hot partition leaves its server, and a colder one may take its place. */
  private record Exchange(Place hot, @Nullable Place cold) {}

  private final PlanDraft draft;
  private final PressureForecast pressures;
  private final double bytesPerSecond;
  private final List<ServerId> servers;

  /**
   * @param pressures those that the draft leads to so far
   */
  RebalanceGoals(PlanDraft draft, PressureForecast pressures, double bytesPerSecond) {
    this.draft = draft;
    this.pressures = pressures;
    this.bytesPerSecond = bytesPerSecond > 0 ? bytesPerSecond : DEFAULT_BYTES_PER_SECOND;
    this.servers = draft.staying().stream().map(ServerFacts::id).toList();
  }

  /** Moves only what servers hold above their shares, and returns the sum of that. */
  long evenSpace() {
    double capacity = draft.staying().stream().mapToDouble(ServerFacts::capacityBytes).sum();
    if (capacity <= 0) {
      return 0;
    }
    long used = servers.stream().mapToLong(draft::usedBytes).sum();
    Map<ServerId, Double> excess = new HashMap<>();
    for (ServerFacts server : draft.staying()) {
      excess.put(
          server.id(), draft.usedBytes(server.id()) - used * (server.capacityBytes() / capacity));
    }
    double least = excess.values().stream().mapToDouble(bytes -> Math.max(0, bytes)).sum();
    Comparator<ServerId> order = Comparator.comparingDouble(id -> excess.getOrDefault(id, 0.0));
    GreedySearch.balance(
        servers,
        order,
        Integer.MAX_VALUE,
        from -> betterThan(from, order).anyMatch(to -> moveExcess(from, to, excess)));
    return (long) Math.ceil(least);
  }

  private boolean moveExcess(ServerId full, ServerId empty, Map<ServerId, Double> excess) {
    double gap = Math.min(excess.getOrDefault(full, 0.0), -excess.getOrDefault(empty, 0.0));
    List<Place> copies = gap < 1 ? List.of() : draft.movable(full);
    var largest =
        GreedySearch.best(
            copies,
            full,
            List.of(empty),
            (copy, from, to) ->
                draft.bytes(copy) <= gap && draft.suits(copy, to) ? draft.bytes(copy) : 0);
    largest.ifPresent(
        choice -> {
          double bytes = draft.bytes(choice.copy());
          draft.move(choice.copy(), empty);
          excess.merge(full, -bytes, Double::sum);
          excess.merge(empty, bytes, Double::sum);
        });
    return largest.isPresent();
  }

  /** Lowers the highest pressures, as far as that repays the copying. */
  void evenLoad() {
    Comparator<ServerId> order = Comparator.comparingDouble(pressures::of);
    GreedySearch.balance(
        servers,
        order,
        MAX_EXCHANGES,
        from ->
            isOverloaded(from)
                && betterThan(from, order).limit(CANDIDATES).anyMatch(to -> exchange(from, to)));
  }

  private boolean isOverloaded(ServerId server) {
    return pressures.of(server) >= LOW
        && pressures.of(server)
            >= IMBALANCE * servers.stream().mapToDouble(pressures::of).average().orElse(0);
  }

  private boolean exchange(ServerId from, ServerId to) {
    List<Exchange> all = new ArrayList<>();
    List<Place> coldest = primaries(to, from, Comparator.naturalOrder());
    for (Place hot : primaries(from, to, Comparator.reverseOrder())) {
      all.add(new Exchange(hot, null));
      coldest.forEach(cold -> all.add(new Exchange(hot, cold)));
    }
    var best = GreedySearch.best(all, from, List.of(to), this::gain);
    best.ifPresent(
        choice -> {
          move(choice.copy().hot(), to);
          move(choice.copy().cold(), from);
        });
    return best.isPresent();
  }

  private List<Place> primaries(ServerId from, ServerId to, Comparator<Double> byLoad) {
    return draft.movable(from).stream()
        .filter(copy -> draft.leads(copy) && draft.suits(copy, to))
        .sorted(Comparator.comparing(copy -> load(copy, from), byLoad))
        .limit(CANDIDATES)
        .toList();
  }

  /** By how much the higher of the two pressures falls. */
  private double gain(Exchange step, ServerId from, ServerId to) {
    double there = pressures.of(to) + load(step.hot, to) - load(step.cold, to);
    double gain =
        Math.min(load(step.hot, from) - load(step.cold, from), pressures.of(from) - there);
    long bytes = draft.bytes(step.hot) + (step.cold == null ? 0 : draft.bytes(step.cold));
    return gain >= MIN_GAIN && gain * HORIZON_SECONDS > COPYING * bytes / bytesPerSecond ? gain : 0;
  }

  private double load(@Nullable Place copy, ServerId at) {
    return copy == null ? 0 : pressures.of(draft.partition(copy), at);
  }

  private void move(@Nullable Place copy, ServerId to) {
    if (copy != null) {
      pressures.transferLoad(draft.partition(copy), draft.owner(copy), to);
      draft.move(copy, to);
    }
  }

  /** The best first. */
  private Stream<ServerId> betterThan(ServerId server, Comparator<ServerId> order) {
    return servers.stream().filter(other -> order.compare(other, server) < 0).sorted(order);
  }
}
