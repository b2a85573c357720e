package io.sandrift.volume.balance;

import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Enforces volumes' minimum IOPS by throttling their busiest neighbours on the same disks. A limit
 * falls by a fifth while a volume starves, and rises by a twentieth while it doesn't, so the disks'
 * capacity need not be known. The limits end when the volume's demand falls, or when they prove
 * unable to give it its minimum. Used by one thread.
 *
 * <p>Near the rate that starved the volume, a limit rises slowly, and even a moment of shortage
 * lowers it again. The limits are removed within 10 s when the volume asks for less, or its minimum
 * changes.
 *
 * <p>Limits gain little while the neighbours' commands still queue at the disks. So the gain tells
 * whether the minimum is within reach only once those queues are gone, and the neighbours have lost
 * half of their remaining rate.
 */
final class MinIopsController {

  private static final double CUT = 0.8;
  private static final double RAISE = 1.05;
  private static final double SECONDS_BETWEEN_STEPS = 3;
  private static final double SECONDS_BETWEEN_ADVICE = 600;
  private static final double ABANDON_SECONDS = 600;
  private static final double SECONDS_UNTIL_IDLE = 3;
  private static final int MIN_IOPS = 10;

  /** From this share of the rate at which it was cut, a limit rises by {@link #CAREFUL_RAISE}. */
  private static final double NEAR = 0.83;

  private static final double CAREFUL_RAISE = 1.005;

  /** Further cuts may gain this many times as much as the earlier ones. */
  private static final double GAIN_OPTIMISM = 2;

  /** Rates are noisy, so this share of a minimum counts as all of it. */
  private static final double NEARLY = 0.92;

  /** A host that has fewer commands in flight, on average, doesn't ask for more than it gets. */
  private static final double WANTS_MORE = 0.85;

  private static final double BUSY = 0.3;
  private static final double SATURATED = 0.8;

  /** A neighbour with a smaller share of the busy disks' work is left alone. */
  private static final double MIN_SHARE = 0.1;

  /**
   * @param iops what a starving volume gets
   * @param spare what its neighbours get beyond their own minimums
   */
  private record Split(double iops, double spare) {}

  /**
   * A neighbour's rates at the first and the last of some cuts in a row. The harm begins between
   * them.
   */
  private record Cuts(double first, double last) {
    Cuts then(Cuts next) {
      return next.last <= CUT * last ? new Cuts(first, next.last) : next;
    }
  }

  /** What is remembered of a volume that has starved. Times are in seconds. */
  private static final class StarvedVolume {
    final int minIops;
    final TroubleDuration shortage = new TroubleDuration();
    int starvedRuns;
    boolean hasStarvedSinceStep;
    double starvedIops;
    double askedAt;
    double abandonedUntil;

    /**
     * The rates before the current series of cuts, taken once the neighbours' queues had drained.
     */
    @Nullable Split first;

    StarvedVolume(int minIops) {
      this.minIops = minIops;
    }
  }

  private final Map<String, NeighbourLimit> limits = new TreeMap<>();

  /** By limited volume. */
  private final Map<String, Cuts> cuts = new HashMap<>();

  private final Map<String, StarvedVolume> efforts = new TreeMap<>();
  private final List<String> unmet = new ArrayList<>();
  private boolean wantsCopies;
  private double stepAt;
  private double adviceAt;

  /** Whether the next reports are to list replicas. */
  boolean wantsCopies() {
    return wantsCopies;
  }

  /** The volumes that starve although limits were tried, or there is nothing to limit. */
  List<String> unmet() {
    return List.copyOf(unmet);
  }

  List<NeighbourLimit> next(PlannerRun run) {
    Map<String, VolumeLoad> volumes = new TreeMap<>();
    run.survey.volumes().forEach(volume -> volumes.put(volume.name(), volume));
    limits.keySet().retainAll(run.allows(ActionKind.LIMIT) ? volumes.keySet() : Set.<String>of());
    volumes.values().stream()
        .filter(MinIopsController::starves)
        .forEach(each -> efforts.putIfAbsent(each.name(), new StarvedVolume(each.minIops())));
    cuts.keySet().retainAll(limits.keySet());
    unmet.clear();
    wantsCopies = false;
    efforts
        .entrySet()
        .removeIf(each -> !follow(each.getKey(), each.getValue(), volumes.get(each.getKey()), run));
    if (run.now >= stepAt) {
      stepAt = run.now + SECONDS_BETWEEN_STEPS;
      step(volumes, run);
      efforts.values().forEach(effort -> effort.hasStarvedSinceStep = false);
    }
    return List.copyOf(limits.values());
  }

  private static boolean starves(VolumeLoad volume) {
    return volume.iops() < NEARLY * volume.minIops() && volume.waiting() >= WANTS_MORE;
  }

  /** Returns whether the effort is still to be remembered. */
  private boolean follow(
      String name, StarvedVolume effort, @Nullable VolumeLoad volume, PlannerRun run) {
    if (volume != null && volume.minIops() != effort.minIops) {
      endLimits(name, "its minimum has changed", run);
      return false;
    }
    boolean isAbandoned = run.now < effort.abandonedUntil;
    effort.shortage.note(volume != null && starves(volume), run.now);
    if (volume != null && starves(volume)) {
      effort.starvedRuns++;
      effort.hasStarvedSinceStep |= !isAbandoned;
      effort.starvedIops = volume.iops();
      wantsCopies |= !isAbandoned;
    } else {
      effort.starvedRuns = 0;
      effort.first = null;
    }
    if (volume != null && (starves(volume) || volume.iops() > CUT * effort.starvedIops)) {
      effort.askedAt = run.now;
    } else if (run.now - effort.askedAt >= SECONDS_UNTIL_IDLE) {
      endLimits(name, "it asks for less now", run);
    }
    if (effort.shortage.seconds() == 0 && effort.starvedRuns == 0) {
      effort.abandonedUntil = isAbandoned ? effort.abandonedUntil : 0;
      return isAbandoned || isProtected(name);
    }
    // The alert stays open while the limits are tried again.
    if (effort.abandonedUntil > 0) {
      unmet.add(name);
    }
    return true;
  }

  private void step(Map<String, VolumeLoad> volumes, PlannerRun run) {
    Map<VolumeLoad, VolumeLoad> victims = new HashMap<>();
    efforts.forEach(
        (name, effort) -> {
          VolumeLoad victim = volumes.get(name);
          // One bad run may be chance: it lowers the limits by a twentieth at most.
          if (victim == null || effort.starvedRuns < 2 || run.now < effort.abandonedUntil) {
            return;
          }
          List<VolumeLoad> noisy = neighbours(victim, volumes.values(), run.survey);
          if (run.allows(ActionKind.LIMIT) && isHopeless(effort, victim, noisy, run.survey)) {
            effort.abandonedUntil = run.now + ABANDON_SECONDS;
            effort.first = null;
            endLimits(name, "they can't give it its minimum", run);
          } else {
            noisy.forEach(each -> victims.put(each, victim));
          }
        });
    for (VolumeLoad volume : volumes.values()) {
      VolumeLoad victim = victims.get(volume);
      if (victim != null) {
        cut(volume, victim, run);
      } else {
        adjust(volume, run);
      }
    }
  }

  /**
   * Whether limits can't give the volume its minimum. This is decided once the neighbours have lost
   * half of what they could spare when their queues drained; until then no cut gains much. If that
   * raised a volume from 100 to 150 IOPS, the other half won't take it to 1,000.
   */
  private boolean isHopeless(
      StarvedVolume effort, VolumeLoad victim, List<VolumeLoad> noisy, PlannerInput survey) {
    boolean isQueued =
        noisy.stream().mapToDouble(VolumeLoad::waiting).sum() > victim.waiting()
            && disksOf(victim, SATURATED, survey).findAny().isPresent();
    double spare = noisy.stream().mapToDouble(each -> Math.max(0, rate(each) - least(each))).sum();
    if (effort.first == null || isQueued || spare > effort.first.spare) {
      effort.first = new Split(victim.iops(), spare);
    }
    double taken = effort.first.spare - spare;
    double gain = spare == 0 ? 0 : (victim.iops() - effort.first.iops) * spare / taken;
    return effort.shortage.hasLasted()
        && taken >= spare
        && victim.iops() + GAIN_OPTIMISM * gain < NEARLY * victim.minIops();
  }

  private boolean isProtected(String name) {
    return limits.values().stream().anyMatch(limit -> limit.protects().equals(name));
  }

  private void endLimits(String name, String reason, PlannerRun run) {
    if (limits.values().removeIf(limit -> limit.protects().equals(name))) {
      run.decide(ActionKind.RETURN, "end the limits for the sake of " + name, reason, name);
    }
  }

  private static int least(VolumeLoad volume) {
    return Math.max(MIN_IOPS, volume.minIops());
  }

  private double rate(VolumeLoad volume) {
    NeighbourLimit limit = limits.get(volume.name());
    return limit == null ? volume.iops() : Math.min(volume.iops(), limit.maxIops());
  }

  /** The volumes above their own minimums that load the victim's busy disks most, or did. */
  private List<VolumeLoad> neighbours(
      VolumeLoad victim, Collection<VolumeLoad> volumes, PlannerInput survey) {
    Map<VolumeId, Double> heat = new HashMap<>();
    disksOf(victim, BUSY, survey)
        .flatMap(disk -> disk.copies().stream())
        .forEach(copy -> heat.merge(copy.lineage(), copy.reads() + copy.writes(), Double::sum));
    double most = heat.values().stream().max(Double::compare).orElse(0.0);
    return volumes.stream()
        .filter(each -> each.iops() > least(each))
        .filter(
            each ->
                heat.getOrDefault(each.lineage(), 0.0) > MIN_SHARE * most
                    || isLimitedFor(each, victim))
        .toList();
  }

  private static Stream<DiskLoad> disksOf(
      VolumeLoad volume, double busierThan, PlannerInput survey) {
    return survey.disks().stream()
        .filter(
            disk ->
                disk.activity().busy() > busierThan
                    && disk.copies().stream()
                        .anyMatch(copy -> copy.lineage().equals(volume.lineage())));
  }

  private boolean isLimitedFor(VolumeLoad volume, VolumeLoad victim) {
    NeighbourLimit limit = limits.get(volume.name());
    return limit != null && limit.protects().equals(victim.name());
  }

  private void cut(VolumeLoad noisy, VolumeLoad victim, PlannerRun run) {
    NeighbourLimit before = limits.get(noisy.name());
    int limit = Math.max(least(noisy), (int) (CUT * rate(noisy)));
    if (run.allows(ActionKind.LIMIT)) {
      cuts.merge(noisy.name(), new Cuts(rate(noisy), rate(noisy)), Cuts::then);
      limits.put(noisy.name(), new NeighbourLimit(noisy.name(), limit, victim.name()));
    } else if (run.now < adviceAt) {
      return;
    }
    if (before == null) {
      adviceAt = run.now + SECONDS_BETWEEN_ADVICE;
      run.decide(
          ActionKind.LIMIT,
          "limit %s, at first to %d IOPS".formatted(noisy.name(), limit),
          "%s gets %d of its minimum of %d IOPS from the same disks"
              .formatted(victim.name(), Math.round(victim.iops()), victim.minIops()),
          victim.name());
    }
  }

  private void adjust(VolumeLoad volume, PlannerRun run) {
    NeighbourLimit limit = limits.get(volume.name());
    if (limit == null) {
      return;
    }
    StarvedVolume effort = efforts.get(limit.protects());
    if (2 * volume.iops() < limit.maxIops()) {
      limits.remove(volume.name());
      run.decide(
          ActionKind.RETURN,
          "end the limit on " + volume.name(),
          "it uses less than half of it",
          volume.name());
    } else if (effort != null && effort.hasStarvedSinceStep && isNearHarm(limit)) {
      change(limit, Math.max(least(volume), (int) (limit.maxIops() / RAISE)));
    } else if (effort == null || effort.starvedRuns != 1) {
      double raise = isNearHarm(limit) ? CAREFUL_RAISE : RAISE;
      change(limit, (int) Math.ceil(raise * limit.maxIops()));
    }
  }

  private void change(NeighbourLimit limit, int maxIops) {
    limits.put(limit.volume(), new NeighbourLimit(limit.volume(), maxIops, limit.protects()));
  }

  /** Queues build up over many steps, so a quick rise would overshoot again and again. */
  private boolean isNearHarm(NeighbourLimit limit) {
    Cuts harmful = cuts.get(limit.volume());
    return harmful != null
        && limit.maxIops() > NEAR * harmful.last
        && limit.maxIops() < harmful.first;
  }
}
