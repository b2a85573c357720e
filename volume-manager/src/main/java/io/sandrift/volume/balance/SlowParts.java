package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.Decision.Lever;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds slow parts, and decides their standings. Used by one thread.
 *
 * <pre>
 *  normal ──hosts wait 10 s, and a test agrees──▶ avoided ──hosts still wait 10 s later──▶ aside
 *     ▲                                            │  ▲                                     │ │
 *     │                                            │  └──────────another part fails─────────┘ │
 *     └────────────a later test finds it well──────┴──────────────────────────────────────────┘
 * </pre>
 *
 * <p>Waits alone can't tell a slow part from a busy one: a disk with a quota of IOPS answers at
 * once until it reaches the quota. So a suspect and some of its kind are each kept busy for a
 * moment. A busy part then does as much as the others, and a slow one less than a third.
 */
final class SlowParts {

  private static final double SLOWER = 3;
  private static final double WELL_AGAIN = 2;
  private static final int MOST_COMPARED = 8;

  private static final double SECONDS_UNTIL_TEST = 3;
  private static final double FRESH_SECONDS = 15;
  private static final double STALE_SECONDS = 600;
  private static final int FIRST_HOLD_SECONDS = 60;
  private static final int LONGEST_HOLD_SECONDS = 7200;

  /** The other disks may become this full by the copies that replace a slow part's. */
  private static final double FULLEST = 0.95;

  /** What is remembered of one part. Times are in seconds. */
  private static final class History {
    final Persistence trouble = new Persistence();
    double slowAt = Double.NaN;
    double changedAt;
    double returnedAt = Double.NEGATIVE_INFINITY;
    int holdSeconds;
  }

  private final Map<Part, History> histories = new HashMap<>();
  private final Map<Part, SlowPart> slow = new LinkedHashMap<>();
  private final Set<Part> tests = new HashSet<>();
  private final Set<Part> pressing = new HashSet<>();

  /** Returns the parts that are slow from now on. */
  List<SlowPart> judge(List<SlowPart> before, Round round) {
    slow.clear();
    tests.clear();
    pressing.clear();
    List<PartReading> readings = PartReading.allOf(round.survey);
    Set<Part> reported = readings.stream().map(PartReading::part).collect(Collectors.toSet());
    Predicate<Part> exists =
        part -> reported.contains(part) || round.survey.absent().contains(part.server());
    histories.keySet().removeIf(exists.negate());
    before.stream()
        .filter(each -> exists.test(each.part()))
        .forEach(each -> slow.put(each.part(), each));
    readings.forEach(
        reading -> history(reading.part()).trouble.note(reading.waitMillis() > 0, round.now));
    for (List<PartReading> kind :
        readings.stream().collect(Collectors.groupingBy(PartReading::kind)).values()) {
      for (PartReading reading : kind) {
        SlowPart known = slow.get(reading.part());
        if (known != null) {
          retest(known, reading, kind, round);
        } else if (reading.waitMillis() > 0) {
          suspect(reading, kind, round);
        }
      }
    }
    slow.replaceAll((part, known) -> known.as(standing(known, round)));
    return List.copyOf(slow.values());
  }

  /** The parts whose speed is to be tested now. */
  Set<Part> tests() {
    return Set.copyOf(tests);
  }

  /** The slow parts for which hosts still wait, although their standing has had time to help. */
  Set<Part> pressing() {
    return pressing;
  }

  private History history(Part part) {
    return histories.computeIfAbsent(part, first -> new History());
  }

  private void suspect(PartReading reading, List<PartReading> kind, Round round) {
    History history = history(reading.part());
    List<PartReading> others = others(reading, kind);
    if (history.trouble.seconds() < SECONDS_UNTIL_TEST
        || others.isEmpty()
        || reading.cost() < SLOWER * -upperMedian(others, other -> -other.cost())) {
      return;
    }
    boolean mayHaveChanged = reading.work() < reading.rate() / WELL_AGAIN;
    double due =
        Math.max(
            SECONDS_UNTIL_TEST,
            mayHaveChanged ? history.trouble.age(round.now) / 2 : history.trouble.age(round.now));
    double usual = usualRate(others, FRESH_SECONDS);
    if (reading.age() <= FRESH_SECONDS
        && SLOWER * Math.max(reading.rate(), reading.work()) < usual) {
      // Hosts queue at the worst disk, so the next one of a bad batch never keeps them for long.
      if (history.trouble.hasLasted() || (reading.part().namesADisk() && hasSlowPart(kind))) {
        name(reading, usual, round);
      }
    } else if (reading.age() > Math.min(STALE_SECONDS, Math.max(FRESH_SECONDS, due))) {
      tests.add(reading.part());
      test(others, SECONDS_UNTIL_TEST);
    }
  }

  private boolean hasSlowPart(List<PartReading> kind) {
    return kind.stream().anyMatch(each -> slow.containsKey(each.part()));
  }

  private void name(PartReading reading, double usual, Round round) {
    Part part = reading.part();
    History history = history(part);
    boolean isRelapse = round.now - history.returnedAt < LONGEST_HOLD_SECONDS;
    int hold =
        isRelapse ? Math.min(LONGEST_HOLD_SECONDS, 2 * history.holdSeconds) : FIRST_HOLD_SECONDS;
    String reason =
        "requests wait %d ms for it, and %s"
            .formatted(Math.round(reading.waitMillis()), reading.comparedWith(usual));
    slow.put(part, new SlowPart(part, Standing.NORMAL, reason, round.at, reading.rate(), hold));
    history.slowAt = round.now;
    if (!round.allows(Lever.AVOID)) {
      round.decide(Lever.AVOID, "avoid " + part.inWords(), reason);
    }
  }

  /** Tests cost the healthy parts time, so those are tested only once the slow one has improved. */
  private void retest(SlowPart known, PartReading reading, List<PartReading> kind, Round round) {
    History history = history(known.part());
    if (Double.isNaN(history.slowAt)) {
      history.slowAt = round.now; // an earlier master has named it
    }
    double slowFor = round.now - history.slowAt;
    if (slowFor < known.holdSeconds()) {
      return;
    }
    test(List.of(reading), Math.min(STALE_SECONDS, Math.max(SECONDS_UNTIL_TEST, slowFor / 30)));
    if (reading.age() > FRESH_SECONDS) {
      return;
    }
    List<PartReading> others = others(reading, kind);
    double usual = usualRate(others, FRESH_SECONDS);
    if (others.isEmpty() || (usual > 0 && WELL_AGAIN * reading.rate() >= usual)) {
      slow.remove(known.part());
      history.slowAt = Double.NaN;
      history.returnedAt = round.now;
      history.holdSeconds = known.holdSeconds();
      round.decide(
          Lever.RETURN,
          "use " + known.part().inWords() + " again",
          others.isEmpty() ? "nothing of its kind is faster" : reading.comparedWith(usual));
    } else {
      test(others, reading.rate() > WELL_AGAIN * known.speed() ? FRESH_SECONDS : STALE_SECONDS);
    }
  }

  private Standing standing(SlowPart known, Round round) {
    Part part = known.part();
    History history = history(part);
    // With slow parts on several servers, some partitions have no other copy that could lead.
    boolean isPressing =
        history.trouble.hasLasted()
            && round.now - history.changedAt
                >= (isOnlySlowServer(part) ? Round.PATIENCE_SECONDS : SECONDS_UNTIL_TEST);
    Standing next = known.standing();
    if (!round.allows(Lever.AVOID)) {
      next = Standing.NORMAL;
    } else if (next == Standing.NORMAL) {
      next = Standing.AVOIDED;
      round.decide(Lever.AVOID, "avoid " + part.inWords(), known.reason());
    } else if (next == Standing.ASIDE && !mayStayAside(part, round)) {
      next = Standing.AVOIDED;
      round.decide(
          Lever.RETURN,
          "write to " + part.inWords() + " again",
          "another part is away, drained, full or slow, so its copies are needed");
    } else if (next == Standing.AVOIDED
        && isPressing
        && mayStayAside(part, round)
        && round.survey.isWhole()) {
      next = Standing.ASIDE;
      round.decide(
          Lever.ASIDE,
          "set " + part.inWords() + " aside, and rebuild its copies elsewhere",
          "hosts still wait for it, although other copies lead");
    }
    if (next != known.standing()) {
      history.changedAt = round.now;
    } else if (isPressing) {
      pressing.add(part);
    }
    return next;
  }

  private boolean isOnlySlowServer(Part part) {
    return slow.keySet().stream().allMatch(other -> other.server().equals(part.server()));
  }

  private boolean mayStayAside(Part part, Round round) {
    return round.allows(Lever.ASIDE)
        && isOnlySlowServer(part)
        && !round.survey.hasFailureBesides(part.server())
        && canReplace(part.server(), round.survey);
  }

  /** Whether the other servers can hold two copies, in two zones, of all that is on slow parts. */
  private boolean canReplace(ServerId server, Survey survey) {
    Map<ServerId, Survey.Site> others = new HashMap<>(survey.sites());
    others.remove(server);
    double room = 0;
    for (DiskLoad disk : survey.disks()) {
      if (slow.containsKey(disk.part()) || slow.containsKey(Part.of(disk.part().server()))) {
        room -= (double) disk.usedBytes();
      } else if (disk.takesCopies() && others.containsKey(disk.part().server())) {
        room += Math.max(0, FULLEST * disk.capacityBytes() - disk.usedBytes());
      }
    }
    return room > 0
        && others.size() >= 2
        && others.values().stream().noneMatch(Survey.Site::isDraining)
        && zones(others) >= Math.min(2, zones(survey.sites()));
  }

  private static long zones(Map<ServerId, Survey.Site> sites) {
    return sites.values().stream().map(Survey.Site::zone).distinct().count();
  }

  /** The same few for all suspects, so that a large cluster isn't tested as a whole. */
  private List<PartReading> others(PartReading reading, List<PartReading> kind) {
    int step = Math.max(1, kind.size() / MOST_COMPARED);
    return IntStream.iterate(0, i -> i < kind.size(), i -> i + step)
        .mapToObj(kind::get)
        .filter(other -> !other.part().equals(reading.part()) && !slow.containsKey(other.part()))
        .toList();
  }

  private void test(List<PartReading> parts, double olderThanSeconds) {
    parts.stream()
        .filter(each -> each.age() > olderThanSeconds)
        .forEach(each -> tests.add(each.part()));
  }

  /** 0 unless half of them were tested lately. */
  private static double usualRate(List<PartReading> others, double seconds) {
    return others.isEmpty()
        ? 0
        : upperMedian(others, other -> other.age() <= seconds ? other.provenRate() : 0);
  }

  private static double upperMedian(List<PartReading> parts, ToDoubleFunction<PartReading> figure) {
    return parts.stream().mapToDouble(figure).sorted().toArray()[parts.size() / 2];
  }
}
