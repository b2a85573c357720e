package io.sandrift.acceptance.mirroring.careless;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Watches the recovery points that arrive at one site, and notes what the manual promises for them.
 */
final class Promises {
  private static final Duration DAY = Duration.ofDays(1);

  /** A point may have arrived some time before it was seen. */
  private static final Duration MARGIN = Duration.ofMinutes(10);

  /**
   * A standby's newest point.
   *
   * @param stamps by volume id
   */
  private record Newest(MirrorStatus status, Map<String, Integer> stamps, Instant seen) {
    String point() {
      return status.points().get(status.points().size() - 1);
    }
  }

  private final Site site;
  private final Holdings holdings;
  private final List<Promise> promises = new ArrayList<>();
  private final Map<String, Newest> newest = new HashMap<>();

  /** By mirror, the stamps that its source has lost. */
  private final Map<String, Predicate<Integer>> lostAtSource = new HashMap<>();

  Promises(Site site, Holdings holdings) {
    this.site = site;
    this.holdings = holdings;
  }

  /** Looks at the site, and returns the promises that hold now. */
  List<Promise> update(Instant now) throws Exception {
    List<MirrorStatus> mirrors = site.mirrors();
    for (String name : List.copyOf(newest.keySet())) {
      if (mirrors.stream().noneMatch(mirror -> mirror.name().equals(name) && mirror.isStandby())) {
        noteOpening(newest.remove(name), now);
      }
    }
    for (MirrorStatus mirror : mirrors) {
      // Until it has synced, a former active site lists points that it took itself.
      if (mirror.isStandby()
          && !mirror.points().isEmpty()
          && (newest.containsKey(mirror.name()) || mirror.syncedAt().isPresent())) {
        follow(mirror, now);
      }
      promises.replaceAll(
          each -> each.mirror().equals(mirror.name()) ? each.keptAtMost(mirror.keepTime()) : each);
    }
    promises.removeIf(promise -> now.plus(MARGIN).isAfter(promise.until()));
    List<Promise> all = new ArrayList<>(promises);
    newest.values().forEach(point -> all.addAll(of(Promise.Kind.NEWEST_POINT, point, now, now)));
    return all.stream().filter(promise -> !promise.stamps().contains(0)).toList();
  }

  private void noteOpening(Newest last, Instant now) {
    promises.addAll(of(Promise.Kind.OPENED, last, now, now.plus(last.status().keepTime())));
    lostAtSource.remove(last.status().name());
  }

  private void follow(MirrorStatus mirror, Instant now) throws Exception {
    Newest before = newest.get(mirror.name());
    String point = mirror.points().get(mirror.points().size() - 1);
    if (before != null && before.point().equals(point)) {
      return;
    }
    Optional<Map<String, Integer>> stamps = holdings.readPoint(point);
    if (site.mirrors().stream().noneMatch(again -> again.points().equals(mirror.points()))) {
      return; // A newer point has arrived meanwhile, and this one may have been half deleted.
    }
    if (stamps.isEmpty()) {
      newest.remove(mirror.name());
      return;
    }
    Newest after = new Newest(mirror, stamps.get(), now);
    newest.put(mirror.name(), after);
    promises.removeIf(
        each -> each.kind().isVolumesContent() && after.stamps().containsKey(each.volumeId()));
    if (before != null) {
      noteSuccession(before, after);
    }
  }

  private void noteSuccession(Newest before, Newest after) throws Exception {
    MirrorStatus mirror = after.status();
    Instant now = after.seen();
    Instant kept = now.plus(mirror.keepTime());
    Instant keptHourly = Collections.min(List.of(kept, now.plus(DAY)));
    if (mirror.points().contains(before.point())) {
      Instant until = Collections.min(List.of(kept, before.seen().plus(DAY)));
      promises.addAll(of(Promise.Kind.KEPT_POINT, before, now, until));
    }
    Predicate<Integer> isLost = lostAtSource.getOrDefault(mirror.name(), stamp -> false);
    for (String id : before.stamps().keySet()) {
      Set<Integer> stamps = stampsSince(before, mirror, id);
      Integer successor = after.stamps().get(id);
      if (isLost.test(before.stamps().get(id)) && (successor == null || !isLost.test(successor))) {
        stamps.removeIf(isLost.negate());
        promises.add(
            new Promise(Promise.Kind.REWOUND, mirror.name(), id, stamps, now, Instant.MAX));
      } else if (after.stamps().isEmpty()) {
        promises.add(
            new Promise(Promise.Kind.ONLY_COPY, mirror.name(), id, stamps, now, Instant.MAX));
      } else if (successor == null) {
        promises.add(new Promise(Promise.Kind.DEPARTED, mirror.name(), id, stamps, now, kept));
      } else if (beginsNew(ChronoUnit.HOURS, before, after)) {
        // An idle mirror's first round of the hour brings the point that it had already.
        Instant until = beginsNew(ChronoUnit.DAYS, before, after) ? kept : keptHourly;
        promises.add(new Promise(Promise.Kind.KEPT_POINT, mirror.name(), id, stamps, now, until));
      }
    }
  }

  private static boolean beginsNew(ChronoUnit unit, Newest before, Newest after) {
    return before.seen().isBefore(after.seen().truncatedTo(unit));
  }

  /** A volume's stamps in the former newest point, and in those that have arrived since. */
  private Set<Integer> stampsSince(Newest before, MirrorStatus mirror, String id) throws Exception {
    Set<Integer> stamps = new TreeSet<>(Set.of(before.stamps().get(id)));
    for (String point : mirror.points()) {
      if (!before.status().points().contains(point)) {
        holdings.readPoint(point).map(all -> all.get(id)).ifPresent(stamps::add);
      }
    }
    return stamps;
  }

  private static List<Promise> of(Promise.Kind kind, Newest point, Instant since, Instant until) {
    String mirror = point.status().name();
    return point.stamps().entrySet().stream()
        .map(
            each -> new Promise(kind, mirror, each.getKey(), Set.of(each.getValue()), since, until))
        .toList();
  }

  /** Notes that the other site has lost these stamps. */
  void noteLossAtSource(Predicate<Integer> isLost) {
    newest.keySet().forEach(mirror -> lostAtSource.merge(mirror, isLost, Predicate::or));
  }

  void waive(Predicate<Promise> which) {
    promises.removeIf(which);
  }

  /** Ends a promise that is broken, so that it is reported once. */
  void abandon(Promise promise) {
    if (!promises.remove(promise)) {
      newest.remove(promise.mirror());
    }
  }

  void waiveAll() {
    promises.clear();
    newest.clear();
    lostAtSource.clear();
  }
}
