package io.sandrift.volume.balance;

import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Detects slow disks and servers ("parts"), and decides which of them are avoided. Used by one
 * thread.
 *
 * <pre>
 *  normal ──hosts wait 10 s, a test agrees──▶ avoided ──they still wait, a second test──▶ pressing
 *     ▲                                          │
 *     └──a later test finds it well, or hosts ask no more than it can do
 * </pre>
 *
 * <p>Waits alone can't tell a slow part from a busy one: a disk with a quota of IOPS answers at
 * once until it reaches the quota. So a suspect and some others of its kind are each kept busy for
 * a moment by a probe. A busy part then does as much as the others, and a slow one less than a
 * third.
 *
 * <p>A part that is slower by nature returns after {@link #QUIET_HOLDS} hold periods in which its
 * share of the load would have kept it under half busy.
 *
 * <p>See docs/decisions/0018-one-planner-for-data.md.
 */
final class SlowPartDetector {

  /** A part is slow if the others of its kind do over this many times as much. */
  private static final double SLOW_RATIO = 3;

  /** A slow part is used again once the others do at most this many times as much. */
  private static final double RECOVERED_RATIO = 2;

  private static final int MAX_COMPARED = 8;

  private static final double SECONDS_UNTIL_TEST = 3;
  private static final double FRESH_SECONDS = 15;
  private static final double STALE_SECONDS = 600;

  /**
   * A slow part is avoided for at least this hold period, and is then probed from time to time.
   * Each relapse doubles the period.
   */
  private static final int FIRST_HOLD_SECONDS = 60;

  /** Relapses lengthen the hold period up to this. */
  private static final int MAX_HOLD_SECONDS = 7200;

  /**
   * A part is tried again after this many hold periods in which no host waited, if it can handle
   * its share of the load.
   */
  private static final int QUIET_HOLDS = 2;

  /**
   * A server's share is only estimated, so it is tried again after this many hold periods in any
   * case.
   */
  private static final int QUIET_HOLDS_OF_A_SERVER = 5;

  /** A disk that is this much slower than its kind is failing, however little hosts ask. */
  private static final double FAILING_RATIO = 9;

  /** A part that turns slow again with each working day has a relapse. */
  private static final double RELAPSE_SECONDS = 4 * 24 * 3600;

  private static final double BYTES_OF_AN_ACCESS = 64 << 10;

  /** What is remembered of one part. Times are in seconds. */
  private static final class History {
    final TroubleDuration trouble = new TroubleDuration();
    double slowAt = Double.NaN;
    double changedAt;
    double returnedAt = Double.NEGATIVE_INFINITY;
    int holdSeconds;
    double waitedForAt;
    double overtaxedAt;

    /** Its speed as a share of the others', in the tests that have compared them. */
    DoubleSummaryStatistics shares = new DoubleSummaryStatistics();

    double comparedAt;

    /** One test is too rough a reason for moving data. */
    boolean isConfirmed() {
      return shares.getCount() > 1 && SLOW_RATIO * shares.getAverage() < 1;
    }

    void slowFrom(double now) {
      slowAt = now;
      waitedForAt = now;
      overtaxedAt = now;
      comparedAt = now;
      shares = new DoubleSummaryStatistics();
    }
  }

  private final Map<DiskOrServer, History> histories = new HashMap<>();
  private final Map<DiskOrServer, SlowPart> slow = new LinkedHashMap<>();
  private final Set<DiskOrServer> tests = new LinkedHashSet<>();
  private final Set<DiskOrServer> pressing = new HashSet<>();

  /** Returns the parts that are slow from now on. */
  List<SlowPart> detect(List<SlowPart> before, PlannerRun run) {
    slow.clear();
    tests.clear();
    pressing.clear();
    List<SpeedReading> readings = SpeedReading.allOf(run.survey);
    Set<DiskOrServer> reported =
        readings.stream().map(SpeedReading::part).collect(Collectors.toSet());
    Predicate<DiskOrServer> exists =
        part -> reported.contains(part) || run.survey.absent().contains(part.server());
    histories.keySet().removeIf(exists.negate());
    before.stream()
        .filter(each -> exists.test(each.part()))
        .forEach(each -> slow.put(each.part(), each));
    readings.forEach(
        reading -> history(reading.part()).trouble.note(reading.waitMillis() > 0, run.now));
    for (List<SpeedReading> kind :
        readings.stream().collect(Collectors.groupingBy(SpeedReading::kind)).values()) {
      for (SpeedReading reading : kind) {
        SlowPart known = slow.get(reading.part());
        if (known != null) {
          retest(known, reading, kind, run);
        } else if (reading.waitMillis() > 0) {
          suspect(reading, kind, run);
        }
      }
    }
    slow.replaceAll((part, known) -> avoid(known, run));
    return List.copyOf(slow.values());
  }

  /** The parts whose speed is to be tested now, in an order that a seed can replay. */
  Set<DiskOrServer> tests() {
    return Collections.unmodifiableSet(new LinkedHashSet<>(tests));
  }

  /** The slow parts for which hosts still wait, although their standing has had time to help. */
  Set<DiskOrServer> pressing() {
    return pressing;
  }

  private History history(DiskOrServer part) {
    return histories.computeIfAbsent(part, first -> new History());
  }

  private void suspect(SpeedReading reading, List<SpeedReading> kind, PlannerRun run) {
    History history = history(reading.part());
    List<SpeedReading> others = others(reading, kind);
    if (history.trouble.seconds() < SECONDS_UNTIL_TEST
        || others.isEmpty()
        || reading.cost() < SLOW_RATIO * -upperMedian(others, other -> -other.cost())) {
      return;
    }
    boolean mayHaveChanged = reading.work() < reading.rate() / RECOVERED_RATIO;
    double lasted = history.trouble.age(run.now);
    // A disturbed probe has not shown that the part is only busy, so the next one is due soon.
    double due =
        reading.hasReliableProbe(STALE_SECONDS)
            ? Math.max(SECONDS_UNTIL_TEST, mayHaveChanged ? lasted / 2 : lasted)
            : 0;
    double usual = usualRate(others, FRESH_SECONDS);
    if (reading.hasReliableProbe(FRESH_SECONDS)
        && SLOW_RATIO * Math.max(reading.rate(), reading.work()) < usual) {
      // Hosts queue at the worst disk, so the next one of a bad batch never keeps them for long.
      if (history.trouble.hasLasted() || (reading.part().namesADisk() && hasSlowPart(kind))) {
        markSlow(reading, usual, run);
      }
    } else if (reading.age() > Math.min(STALE_SECONDS, Math.max(FRESH_SECONDS, due))) {
      tests.add(reading.part());
      test(others, SECONDS_UNTIL_TEST);
    }
  }

  private boolean hasSlowPart(List<SpeedReading> kind) {
    return kind.stream().anyMatch(each -> slow.containsKey(each.part()));
  }

  private void markSlow(SpeedReading reading, double usual, PlannerRun run) {
    DiskOrServer part = reading.part();
    History history = history(part);
    boolean isRelapse = run.now - history.returnedAt < RELAPSE_SECONDS;
    int hold = isRelapse ? Math.min(MAX_HOLD_SECONDS, 2 * history.holdSeconds) : FIRST_HOLD_SECONDS;
    String reason =
        "requests waited %d ms for it when it turned slow, and %s"
            .formatted(Math.round(reading.waitMillis()), reading.comparedWith(usual));
    slow.put(part, new SlowPart(part, Standing.NORMAL, reason, run.at, reading.rate(), hold));
    history.slowFrom(run.now);
    history.shares.accept(Math.max(reading.rate(), reading.work()) / usual);
    if (!run.allows(ActionKind.AVOID)) {
      run.decide(ActionKind.AVOID, "avoid " + part.inWords(), reason);
    }
  }

  /** Tests cost the healthy parts time, so those are seldom tested without a sign of change. */
  private void retest(
      SlowPart known, SpeedReading reading, List<SpeedReading> kind, PlannerRun run) {
    History history = history(known.part());
    if (Double.isNaN(history.slowAt)) {
      history.slowFrom(run.now); // an earlier master has marked it slow
    }
    List<SpeedReading> others = others(reading, kind);
    if (isFastEnough(known, others, run)) {
      useAgain(known, "it is slower than the others, but hosts no longer wait for it", run);
      return;
    }
    confirm(reading, others, run);
    double slowFor = run.now - history.slowAt;
    if (slowFor < known.holdSeconds()) {
      return;
    }
    test(List.of(reading), Math.min(STALE_SECONDS, Math.max(SECONDS_UNTIL_TEST, slowFor / 30)));
    if (reading.age() > FRESH_SECONDS) {
      return;
    }
    double usual = usualRate(others, FRESH_SECONDS);
    if (others.isEmpty() || (usual > 0 && RECOVERED_RATIO * reading.rate() >= usual)) {
      useAgain(
          known,
          others.isEmpty() ? "nothing of its kind is faster" : reading.comparedWith(usual),
          run);
    } else {
      // If hosts wait for the others too, those may have turned as slow.
      double due =
          others.stream().anyMatch(other -> other.waitMillis() > 0)
              ? FIRST_HOLD_SECONDS
              : STALE_SECONDS;
      test(others, reading.rate() > RECOVERED_RATIO * known.speed() ? FRESH_SECONDS : due);
    }
  }

  /**
   * Compares a part with the others anew while hosts wait for it: soon, and then ever less often.
   */
  private void confirm(SpeedReading reading, List<SpeedReading> others, PlannerRun run) {
    History history = history(reading.part());
    double since = run.now - history.comparedAt;
    long count = history.shares.getCount();
    if (history.isConfirmed()
        || history.trouble.seconds() < SECONDS_UNTIL_TEST
        || since < Math.min(STALE_SECONDS, count < 2 ? 0 : FRESH_SECONDS * count * count)) {
      return;
    }
    double fresh = Math.min(FRESH_SECONDS, since);
    double usual = usualRate(others, fresh);
    if (reading.hasReliableProbe(fresh) && usual > 0) {
      history.shares.accept(Math.max(reading.rate(), reading.work()) / usual);
      history.comparedAt = run.now;
    } else {
      test(List.of(reading), fresh);
      test(others, fresh);
    }
  }

  /** A part that is slower by nature never passes a test, and would stay out for good. */
  private boolean isFastEnough(SlowPart known, List<SpeedReading> others, PlannerRun run) {
    History history = history(known.part());
    if (history.trouble.seconds() >= SECONDS_UNTIL_TEST) {
      history.waitedForAt = run.now;
    }
    if (RECOVERED_RATIO * usualLoad(known.part(), others, run.survey) > known.speed()) {
      history.overtaxedAt = run.now;
    }
    double quiet = (run.now - history.waitedForAt) / known.holdSeconds();
    double bearable = (run.now - history.overtaxedAt) / known.holdSeconds();
    double usual = usualRate(others, Double.MAX_VALUE);
    boolean isFailing =
        known.part().namesADisk() && (usual == 0 || FAILING_RATIO * known.speed() < usual);
    return known.speed() > 0
        && !isFailing
        && (Math.min(quiet, bearable) >= QUIET_HOLDS
            || (!known.part().namesADisk() && quiet >= QUIET_HOLDS_OF_A_SERVER));
  }

  /** What hosts ask of each of the others, in the unit of the part's speed. */
  private static double usualLoad(
      DiskOrServer part, List<SpeedReading> others, PlannerInput survey) {
    Set<DiskOrServer> compared =
        others.stream().map(SpeedReading::part).collect(Collectors.toSet());
    double heat =
        survey.disks().stream()
            .filter(
                disk ->
                    compared.contains(disk.part())
                        || compared.contains(DiskOrServer.of(disk.part().server())))
            .mapToDouble(disk -> disk.activity().heat())
            .sum();
    return heat / Math.max(1, others.size()) * (part.namesADisk() ? 1 : BYTES_OF_AN_ACCESS);
  }

  private void useAgain(SlowPart known, String reason, PlannerRun run) {
    History history = history(known.part());
    slow.remove(known.part());
    history.slowAt = Double.NaN;
    history.returnedAt = run.now;
    history.holdSeconds = known.holdSeconds();
    run.decide(ActionKind.RETURN, "use " + known.part().inWords() + " again", reason);
  }

  private SlowPart avoid(SlowPart known, PlannerRun run) {
    DiskOrServer part = known.part();
    History history = history(part);
    if (run.allows(ActionKind.AVOID) && known.standing() == Standing.NORMAL) {
      history.changedAt = run.now;
      run.decide(ActionKind.AVOID, "avoid " + part.inWords(), known.reason());
      return known.as(Standing.AVOIDED);
    }
    // With slow parts on several servers, some partitions have no other copy that could lead.
    if (history.trouble.hasLasted()
        && history.isConfirmed()
        && run.now - history.changedAt
            >= (isOnlySlowServer(part) ? PlannerRun.SETTLE_SECONDS : SECONDS_UNTIL_TEST)) {
      pressing.add(part);
    }
    return run.allows(ActionKind.AVOID) ? known : known.as(Standing.NORMAL);
  }

  private boolean isOnlySlowServer(DiskOrServer part) {
    return slow.keySet().stream().allMatch(other -> other.server().equals(part.server()));
  }

  /** The same few for all suspects, so that a large cluster isn't tested as a whole. */
  private List<SpeedReading> others(SpeedReading reading, List<SpeedReading> kind) {
    int step = Math.max(1, kind.size() / MAX_COMPARED);
    return IntStream.iterate(0, i -> i < kind.size(), i -> i + step)
        .mapToObj(kind::get)
        .filter(other -> !other.part().equals(reading.part()) && !slow.containsKey(other.part()))
        .toList();
  }

  private void test(List<SpeedReading> parts, double olderThanSeconds) {
    parts.stream()
        .filter(each -> each.age() > olderThanSeconds)
        .forEach(each -> tests.add(each.part()));
  }

  /** 0 unless half of them were tested lately. */
  private static double usualRate(List<SpeedReading> others, double seconds) {
    return others.isEmpty()
        ? 0
        : upperMedian(others, other -> other.age() <= seconds ? other.provenRate() : 0);
  }

  private static double upperMedian(
      List<SpeedReading> parts, ToDoubleFunction<SpeedReading> figure) {
    return parts.stream().mapToDouble(figure).sorted().toArray()[parts.size() / 2];
  }
}
