package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.Decision.Lever;
import io.sandrift.volume.balance.Layout.Disk;
import io.sandrift.volume.balance.SessionStays.Stay;
import io.sandrift.volume.balance.Shift.Goal;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides when the planner moves replicas; {@link MoveSearch} decides which. Moves are made in batches, each planned from what was measured after the previous one. Used by one thread. */
final class MoveRounds {

  private static final double SECONDS_TO_MEASURE = 3;
  private static final double FIRST_REST_SECONDS = 600;
  private static final double LONGEST_REST_SECONDS = 24 * 3600;
  private static final double LEAD_STAYS_SECONDS = 60;
  private static final double SECONDS_BETWEEN_ADVICE = 600;
  private static final double SECONDS_BETWEEN_SEARCHES = 30;
  private static final double SECONDS_FOR_REPAIRS = 60;
  private static final int SHIFTS_FOR_EACH_DISK = 8;
  private static final int MOST_SHIFTS = 1024;

  private final Map<Part, Persistence> overloads = new HashMap<>();
  private final Map<Part, Persistence> imbalances = new HashMap<>();
  private final LateMoves late = new LateMoves();
  private final Growth growth = new Growth();
  private final SessionStays stays = new SessionStays();

  /** The slow or hot disks from which replicas are being moved away. That continues until nothing more is gained. */
  private final Set<Part> relieved = new HashSet<>();

  private List<Shift> last = List.of();
  private int uselessInARow;
  private double heatRestsUntil;
  private double measuredAt;
  private double repairingSince;
  private double leadsStayUntil;
  private double adviceAt;
  private double searchAt;
  private boolean wasUneven;
  private boolean wantsCopies;
  private @Nullable VolumeId wantedLineage;

  /** Whether the next reports are to list replicas. */
  boolean wantsCopies() {
    return wantsCopies || wantedLineage != null;
  }

  /** The lineage whose replicas the next reports are to list in full. */
  @Nullable VolumeId wantedLineage() {
    return wantedLineage;
  }

  /**
   * @param pressing the slow parts for which hosts still wait
   * @param zones the zone of each lineage that is used from just one
   */
  List<Shift> next(Set<Part> slow, Set<Part> pressing, Map<VolumeId, String> zones, Round round) {
    Layout layout = new Layout(round.survey, slow, zones);
    late.forgetUntil(round.now);
    stays.note(round);
    growth.note(layout, round.survey.isMoving() || !round.survey.isWhole(), round.now);
    MoveSearch search = searchIn(layout);
    boolean hasCopies = wantsCopies;
    boolean isBusy = noteOverloads(layout, search, round);
    boolean isUneven = search.isUneven();
    repairingSince =
        round.survey.isWhole() || !round.survey.absent().isEmpty() ? round.now : repairingSince;
    if (round.survey.isMoving() || !round.survey.isWhole()) {
      measuredAt = round.now + SECONDS_TO_MEASURE;
      if (hasCopies
          && !round.survey.isMoving()
          && round.now >= repairingSince + SECONDS_FOR_REPAIRS) {
        // Repairs go first, but this one may be waiting for free space.
        search.evenSpace(disk -> disk.fill(0) > MoveSearch.FULL);
        scheduleSearch(layout, round);
      }
    } else if (hasCopies) {
      // Space changes at once, but heat must be measured anew.
      boolean knowsHeat = round.now >= measuredAt;
      if (knowsHeat) {
        beginRelief(layout, pressing, round.now);
      }
      search(layout, search, knowsHeat, round);
      scheduleSearch(layout, round);
    }
    boolean needsSlowDisks = needsSlowDisks(layout, round.survey.isWhole());
    if (needsSlowDisks
        && hasCopies
        && !round.survey.isMoving()
        && round.survey.absent().isEmpty()) {
      layout = withSlowDisks(layout, round);
    }
    boolean isFilling =
        needsSlowDisks
            || (isUneven
                && (!wasUneven
                    || layout.disks.stream()
                        .anyMatch(disk -> disk.fill(0) > MoveSearch.FULL && disk.heat > 0)));
    searchAt = isFilling ? round.now : searchAt;
    wasUneven = isUneven;
    wantsCopies =
        layout.disks.size() > 1
            && (isBusy || !pressing.isEmpty() || !relieved.isEmpty() || round.now >= searchAt);
    boolean isAtRest =
        layout.shifts.isEmpty()
            && pressing.isEmpty()
            && relieved.isEmpty()
            && round.now >= measuredAt
            && growth.isKnown(round.now);
    Stay due =
        isAtRest && round.allows(Lever.MOVE) && round.survey.sites().size() > 1
            ? stays.due(round.now).orElse(null)
            : null;
    boolean isAsked = due != null && due.lineage.equals(wantedLineage);
    wantedLineage = due == null || isAsked ? null : due.lineage;
    return due != null && isAsked ? followSessions(due, layout, round) : announce(layout, round);
  }

  /** Locality is the last goal. Its moves aren't recorded as recent moves, so any other goal may undo them. */
  private List<Shift> followSessions(Stay stay, Layout layout, Round round) {
    LocalitySearch search =
        new LocalitySearch(stay.lineage, layout, searchIn(layout), late, growth);
    if (round.survey.reports().stream().allMatch(report -> stay.lineage.equals(report.listed()))
        && search.isAtRest()) {
      if (stay.server == null) {
        search.stripe();
      } else if (stay.locality == Locality.LOCAL || !search.isWeighted()) {
        search.gatherAt(stay.server);
      }
    }
    stay.searched(!layout.shifts.isEmpty(), round.now);
    for (Goal goal : List.of(Goal.LOCALITY, Goal.LEAD)) {
      List<Shift> shifts = layout.shifts.stream().filter(shift -> shift.goal() == goal).toList();
      if (!shifts.isEmpty()) {
        round.decide(
            leverOf(goal),
            action(goal, shifts),
            stay.reason(),
            shifts.get(0).copy().volume().value());
        measuredAt = round.now + SECONDS_TO_MEASURE;
      }
    }
    return layout.shifts;
  }

  private static Lever leverOf(Goal goal) {
    return goal == Goal.LEAD ? Lever.LEAD : Lever.MOVE;
  }

  private MoveSearch searchIn(Layout layout) {
    return new MoveSearch(
        layout,
        late,
        growth,
        stays,
        Math.min(MOST_SHIFTS, SHIFTS_FOR_EACH_DISK * layout.disks.size()));
  }

  /** Whether slow disks must take replicas, because free space matters more than speed. */
  private boolean needsSlowDisks(Layout layout, boolean isWhole) {
    double emptiest =
        layout.disks.stream()
            .filter(disk -> disk.isSlow)
            .mapToDouble(disk -> disk.fill(0))
            .min()
            .orElse(Double.POSITIVE_INFINITY);
    return layout.disks.stream()
        .filter(disk -> !disk.isSlow && disk.fill(0) > emptiest)
        .anyMatch(disk -> isWhole ? isFilling(disk) : disk.fill(0) > MoveSearch.FULL);
  }

  private boolean isFilling(Disk disk) {
    return growth.expectedFill(disk, 0) > MoveSearch.FULL;
  }

  /**
   * Returns a batch that may use the slow disks, unless the given one relieves the others well
   * enough.
   */
  private Layout withSlowDisks(Layout given, Round round) {
    boolean relieves = given.disks.stream().anyMatch(disk -> disk.arriving > 0 && !isFilling(disk));
    if (relieves) {
      return given;
    }
    Set<Part> slow =
        given.disks.stream()
            .filter(disk -> disk.isSlow)
            .map(disk -> disk.report.part())
            .collect(Collectors.toSet());
    Layout all = new Layout(round.survey, Set.of(), Map.of());
    searchIn(all).makeRoom(disk -> slow.contains(disk.report.part()));
    return all.shifts.isEmpty() ? given : all;
  }

  private void scheduleSearch(Layout layout, Round round) {
    boolean goesOn = !layout.shifts.isEmpty() && round.allows(Lever.MOVE);
    searchAt = goesOn ? round.now : round.now + SECONDS_BETWEEN_SEARCHES;
  }

  private boolean noteOverloads(Layout layout, MoveSearch search, Round round) {
    Set<ServerId> disturbed = round.survey.disturbed();
    overloads
        .keySet()
        .retainAll(
            layout.disks.stream().map(disk -> disk.report.part()).collect(Collectors.toSet()));
    imbalances.keySet().retainAll(overloads.keySet());
    for (Disk disk : layout.disks) {
      boolean isOverloaded =
          disk.busy() > MoveSearch.OVERLOADED && !disturbed.contains(disk.report.part().server());
      overload(disk).note(isOverloaded, round.now);
      imbalance(disk).note(isOverloaded && search.hasColderDisk(disk), round.now);
    }
    return overloads.values().stream().anyMatch(each -> each.seconds() > 0);
  }

  private Persistence overload(Disk disk) {
    return overloads.computeIfAbsent(disk.report.part(), first -> new Persistence());
  }

  /** Few accesses fall unevenly by chance, so one run's figures are no reason to move. */
  private Persistence imbalance(Disk disk) {
    return imbalances.computeIfAbsent(disk.report.part(), first -> new Persistence());
  }

  private void beginRelief(Layout layout, Set<Part> pressing, double now) {
    double hottest = 0;
    for (Disk disk : layout.disks) {
      if (!disk.isSlow && imbalance(disk).hasLasted() && now >= heatRestsUntil) {
        hottest = Math.max(hottest, disk.load(0));
      }
    }
    // Hosts queue at the worst disk, which hides those that they will wait for next.
    for (Disk disk : layout.disks) {
      if (disk.isSlow ? !pressing.isEmpty() : hottest > 0 && 2 * disk.load(0) >= hottest) {
        relieved.add(disk.report.part());
      }
    }
  }

  private void search(Layout layout, MoveSearch search, boolean knowsHeat, Round round) {
    if (!relieved.isEmpty() && !growth.isKnown(round.now)) {
      // No free space is spent on speed until a pause has shown how hosts fill the disks.
      search.evenSpace(disk -> disk.fill(0) > MoveSearch.FULL);
      return;
    }
    Predicate<Disk> isRelieved = disk -> knowsHeat && relieved.contains(disk.report.part());
    if (knowsHeat && round.now >= leadsStayUntil && waitsForLeads(layout)) {
      search.spreadLeads(MoveRounds::leadsTooMuch);
    }
    search.leaveSlowDisks(isRelieved.and(disk -> disk.isSlow));
    boolean leavesSlowDisks = layout.shifts.stream().anyMatch(shift -> shift.goal() == Goal.SLOW);
    search.followClasses();
    search.spreadHeat(isRelieved.and(disk -> !disk.isSlow));
    if (knowsHeat && (layout.shifts.isEmpty() || !round.allows(Lever.MOVE))) {
      relieved.clear();
    }
    // Hosts wait for the whole batch, so evenness doesn't lengthen one that they need.
    search.evenSpace(disk -> !leavesSlowDisks || disk.fill(0) > MoveSearch.FULL);
  }

  private boolean waitsForLeads(Layout layout) {
    return layout.disks.stream().anyMatch(disk -> leadsTooMuch(disk) && overload(disk).hasLasted())
        && layout.disks.stream().anyMatch(disk -> disk.busy() < MoveSearch.HALF_BUSY);
  }

  /**
   * For example, a disk that is the primary of three of its four equally read copies. Two of three,
   * or five of eight, come from rounding in an even placement.
   */
  private static boolean leadsTooMuch(Disk disk) {
    return !disk.isSlow && disk.led - disk.readShare > 0.4 * disk.heat;
  }

  /** Logs one decision for each goal, and returns the moves that the mode allows. */
  private List<Shift> announce(Layout layout, Round round) {
    boolean advises = round.now >= adviceAt;
    List<Shift> allowed = new ArrayList<>();
    for (Goal goal : Goal.values()) {
      List<Shift> shifts = layout.batch().stream().filter(shift -> shift.goal() == goal).toList();
      Lever lever = leverOf(goal);
      if (shifts.isEmpty() || !(round.allows(lever) || advises)) {
        continue;
      }
      round.decide(lever, action(goal, shifts), reason(shifts.get(0), round.survey));
      if (round.allows(lever)) {
        allowed.addAll(shifts);
      } else {
        adviceAt = round.now + SECONDS_BETWEEN_ADVICE;
      }
    }
    for (Shift shift : allowed) {
      if (shift.goal() == Goal.LEAD) {
        leadsStayUntil = round.now + LEAD_STAYS_SECONDS;
      } else {
        late.note(shift, round.now);
      }
      measuredAt = round.now + SECONDS_TO_MEASURE;
    }
    last = allowed.isEmpty() ? last : allowed;
    return allowed;
  }

  /**
   * One batch may seem useless because the load has changed. After two, no replica is moved because of heat for a long time.
   */
  void noteGain(boolean hasGained, double now) {
    List<Shift> forHeat = last.stream().filter(shift -> shift.goal() == Goal.HEAT).toList();
    last = List.of();
    if (forHeat.isEmpty()) {
      return;
    }
    uselessInARow = hasGained ? 0 : uselessInARow + 1;
    if (!hasGained) {
      late.noteUseless(forHeat, now);
    }
    if (uselessInARow > 1) {
      heatRestsUntil =
          now + Math.min(LONGEST_REST_SECONDS, Math.scalb(FIRST_REST_SECONDS, uselessInARow - 2));
      relieved.clear();
    }
  }

  static String action(Goal goal, List<Shift> shifts) {
    long bytes = shifts.stream().mapToLong(shift -> shift.copy().bytes()).sum();
    String what =
        goal == Goal.LEAD
            ? "hand " + Words.counted(shifts.size(), "primary role")
            : "move %s (%s)"
                .formatted(Words.counted(shifts.size(), "copy", "copies"), new ByteSize(bytes));
    return "%s of %s from %s to %s"
        .formatted(
            what,
            listed(shifts, shift -> shift.copy().volume()),
            listed(shifts, Shift::from),
            listed(shifts, Shift::to));
  }

  private static String listed(List<Shift> shifts, Function<Shift, Object> name) {
    return Words.listed(
        shifts.stream().map(name).map(String::valueOf).distinct().sorted().toList());
  }

  private static String reason(Shift first, Survey survey) {
    ServerReport.DiskLoad disk =
        survey.disks().stream()
            .filter(each -> each.part().equals(first.from()))
            .findFirst()
            .orElseThrow();
    return "%s is %d %% busy and %d %% full, and %s"
        .formatted(
            disk.part(),
            Math.round(100 * disk.activity().busy()),
            100 * disk.usedBytes() / disk.capacityBytes(),
            first.goal().reason());
  }
}
