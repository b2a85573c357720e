package io.sandrift.volume.balance;

import io.sandrift.volume.balance.Decision.Lever;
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
import java.util.stream.Collectors;

/**
 * Keeps volumes' minimums by limiting their busiest neighbours: down by a fifth while a volume
 * starves, up by a twentieth while none does. That needs no figure for what the disks can do. Used
 * by one thread.
 */
final class Minimums {

  private static final double CUT = 0.8;
  private static final double RAISE = 1.05;
  private static final double SECONDS_BETWEEN_STEPS = 3;
  private static final double SECONDS_BETWEEN_ADVICE = 600;
  private static final int USELESS_CUTS = 6;
  private static final double SECONDS_GIVEN_UP = 1800;
  private static final int LEAST_IOPS = 10;

  /** Rates are noisy, so this share of a minimum counts as all of it. */
  private static final double NEARLY = 0.92;

  /** A host that has fewer commands under way, on average, doesn't ask for more than it gets. */
  private static final double WANTS_MORE = 0.85;

  private static final double BUSY = 0.3;

  /** A neighbour with a smaller share of the busy disks' work is left alone. */
  private static final double LEAST_SHARE = 0.1;

  private final Map<String, NeighbourLimit> limits = new TreeMap<>();

  /** The rates of each starving volume at the cuts that were made for it in a row. */
  private final Map<String, List<Double>> ratesAtCuts = new HashMap<>();

  private final Map<String, Double> givenUpUntil = new HashMap<>();
  private Set<String> starved = Set.of();
  private double stepAt;
  private double adviceAt;

  /** Whether the next survey is to list copies. */
  boolean wantsCopies() {
    return !starved.isEmpty();
  }

  List<NeighbourLimit> next(Round round) {
    Collection<VolumeLoad> volumes = round.survey.volumes();
    givenUpUntil.values().removeIf(until -> until <= round.now);
    List<VolumeLoad> starving =
        volumes.stream()
            .filter(each -> !givenUpUntil.containsKey(each.name()))
            .filter(each -> each.iops() < NEARLY * each.minIops() && each.waiting() >= WANTS_MORE)
            .toList();
    limits.keySet().retainAll(round.allows(Lever.LIMIT) ? names(volumes) : Set.<String>of());
    // One bad round may be chance: it only stops the limits from rising.
    List<VolumeLoad> twice =
        starving.stream().filter(each -> starved.contains(each.name())).toList();
    if (round.now >= stepAt && (starving.isEmpty() || !twice.isEmpty())) {
      stepAt = round.now + SECONDS_BETWEEN_STEPS;
      Map<VolumeLoad, VolumeLoad> victims = new HashMap<>();
      twice.forEach(
          victim ->
              neighbours(victim, volumes, round.survey)
                  .forEach(noisy -> victims.put(noisy, victim)));
      for (VolumeLoad volume : volumes) {
        VolumeLoad victim = victims.get(volume);
        if (victim != null) {
          cut(volume, victim, round);
        } else {
          raise(volume, round);
        }
      }
      Set<VolumeLoad> helped = round.allows(Lever.LIMIT) ? Set.copyOf(victims.values()) : Set.of();
      ratesAtCuts.keySet().retainAll(names(helped));
      helped.forEach(victim -> giveUpIfUseless(victim, round));
    }
    starved = names(starving);
    return List.copyOf(limits.values());
  }

  /** A host with one command at a time may miss its minimum on idle disks, too. */
  private void giveUpIfUseless(VolumeLoad victim, Round round) {
    List<Double> rates = ratesAtCuts.computeIfAbsent(victim.name(), first -> new ArrayList<>());
    rates.add(victim.iops());
    if (rates.size() > USELESS_CUTS && CUT * victim.iops() <= rates.remove(0)) {
      givenUpUntil.put(victim.name(), round.now + SECONDS_GIVEN_UP);
      limits.values().removeIf(limit -> limit.protects().equals(victim.name()));
      round.decide(
          Lever.RETURN,
          "end the limits for the sake of " + victim.name(),
          "they gain it nothing",
          victim.name());
    }
  }

  private static Set<String> names(Collection<VolumeLoad> volumes) {
    return volumes.stream().map(VolumeLoad::name).collect(Collectors.toSet());
  }

  /** The volumes above their own minimums that load the victim's busy disks most. */
  private static List<VolumeLoad> neighbours(
      VolumeLoad victim, Collection<VolumeLoad> volumes, Survey survey) {
    Map<VolumeId, Double> heat = new HashMap<>();
    for (DiskLoad disk : survey.disks()) {
      if (disk.activity().busy() > BUSY
          && disk.copies().stream().anyMatch(copy -> copy.lineage().equals(victim.lineage()))) {
        disk.copies()
            .forEach(copy -> heat.merge(copy.lineage(), copy.reads() + copy.writes(), Double::sum));
      }
    }
    double most = heat.values().stream().max(Double::compare).orElse(0.0);
    return volumes.stream()
        .filter(each -> each.iops() > Math.max(LEAST_IOPS, each.minIops()))
        .filter(each -> heat.getOrDefault(each.lineage(), 0.0) > LEAST_SHARE * most)
        .toList();
  }

  private void cut(VolumeLoad noisy, VolumeLoad victim, Round round) {
    NeighbourLimit before = limits.get(noisy.name());
    double rate = before == null ? noisy.iops() : Math.min(noisy.iops(), before.maxIops());
    int limit = Math.max(Math.max(LEAST_IOPS, noisy.minIops()), (int) (CUT * rate));
    if (round.allows(Lever.LIMIT)) {
      limits.put(noisy.name(), new NeighbourLimit(noisy.name(), limit, victim.name()));
    } else if (round.now < adviceAt) {
      return;
    }
    if (before == null) {
      adviceAt = round.now + SECONDS_BETWEEN_ADVICE;
      round.decide(
          Lever.LIMIT,
          "limit %s, at first to %d IOPS".formatted(noisy.name(), limit),
          "%s gets %d of its minimum of %d IOPS from the same disks"
              .formatted(victim.name(), Math.round(victim.iops()), victim.minIops()),
          victim.name());
    }
  }

  private void raise(VolumeLoad volume, Round round) {
    NeighbourLimit limit = limits.remove(volume.name());
    if (limit == null) {
      return;
    }
    if (2 * volume.iops() < limit.maxIops()) {
      round.decide(
          Lever.RETURN,
          "end the limit on " + volume.name(),
          "it uses less than half of it",
          volume.name());
    } else {
      limits.put(
          volume.name(),
          new NeighbourLimit(
              volume.name(), (int) Math.ceil(RAISE * limit.maxIops()), limit.protects()));
    }
  }
}
