package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.PlannedLayout.Disk;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ReplicaMove.Goal;
import io.sandrift.volume.catalog.ByteSize;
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

/**
 * Decides when the planner moves replicas; {@link MoveSearch} decides which. Moves are made in
 * batches, each planned from what was measured after the previous one. Used by one thread.
 */
final class MoveScheduler {

  private static final double SECONDS_TO_MEASURE = 3;

  /**
   * After two batches in a row from which hosts gained nothing, no copy moves for heat for this
   * long. Each further such batch doubles the time.
   */
  private static final double FIRST_BACKOFF_SECONDS = 600;

  private static final double MAX_BACKOFF_SECONDS = 24 * 3600;
  private static final double LEAD_STAYS_SECONDS = 60;
  private static final double SECONDS_BETWEEN_ADVICE = 600;
  private static final double SECONDS_BETWEEN_SEARCHES = 30;
  private static final double SECONDS_FOR_REPAIRS = 60;
  private static final int MOVES_PER_DISK = 8;
  private static final int MAX_MOVES = 1024;

  private final Map<DiskOrServer, TroubleDuration> overloads = new HashMap<>();
  private final Map<DiskOrServer, TroubleDuration> imbalances = new HashMap<>();
  private final RecentReplicaMoves recentMoves = new RecentReplicaMoves();
  private final DiskFillForecast growth = new DiskFillForecast();
  private final SessionLocality stays = new SessionLocality();

  /**
   * The slow or hot disks from which replicas are being moved away. That continues until nothing
   * more is gained.
   */
  private final Set<DiskOrServer> shedding = new HashSet<>();

  private List<ReplicaMove> last = List.of();
  private int uselessInARow;
  private double heatBackoffUntil;
  private double measuredAt;
  private double repairingSince;
  private double leadsStayUntil;
  private double adviceAt;
  private double searchAt;
  private boolean wasUneven;
  private boolean wantsCopies;

  /** Whether the next reports are to list replicas. */
  boolean wantsCopies() {
    return wantsCopies || !stays.wanted().isEmpty();
  }

  /** The lineages whose replicas the next reports are to list in full. */
  List<VolumeId> wanted() {
    return stays.wanted();
  }

  Map<VolumeId, LocalityOutlook> outlooks(PlannerRun run) {
    return stays.outlooks(run);
  }

  /**
   * @param pressing the slow parts for which hosts still wait
   * @param zones the zone of each lineage that is used from just one
   */
  List<ReplicaMove> next(
      Set<DiskOrServer> slow,
      Set<DiskOrServer> pressing,
      Map<VolumeId, String> zones,
      PlannerRun run) {
    PlannedLayout layout = new PlannedLayout(run.survey, slow, zones);
    recentMoves.forgetUntil(run.now);
    stays.note(run);
    growth.note(layout, run.survey.isMoving() || !run.survey.isFullyReplicated(), run.now);
    MoveSearch search = searchIn(layout);
    boolean hasCopies = wantsCopies;
    boolean isBusy = noteOverloads(layout, search, run);
    boolean isUneven = search.isUneven();
    repairingSince =
        run.survey.isFullyReplicated() || !run.survey.absent().isEmpty() ? run.now : repairingSince;
    if (run.survey.isMoving() || !run.survey.isFullyReplicated()) {
      measuredAt = run.now + SECONDS_TO_MEASURE;
      if (hasCopies && !run.survey.isMoving() && run.now >= repairingSince + SECONDS_FOR_REPAIRS) {
        // Repairs go first, but this one may be waiting for free space.
        search.evenSpace(disk -> disk.fill(0) > MoveSearch.FULL);
        scheduleSearch(layout, run);
      }
    } else if (hasCopies) {
      // Space changes at once, but heat must be measured anew.
      boolean knowsHeat = run.now >= measuredAt;
      if (knowsHeat) {
        beginShedding(layout, pressing, run.now);
      }
      search(layout, search, knowsHeat, run);
      scheduleSearch(layout, run);
    }
    boolean needsSlowDisks = needsSlowDisks(layout, run.survey.isFullyReplicated());
    if (needsSlowDisks && hasCopies && !run.survey.isMoving() && run.survey.absent().isEmpty()) {
      layout = withSlowDisks(layout, run);
    }
    boolean isFilling =
        needsSlowDisks
            || (isUneven
                && (!wasUneven
                    || layout.disks.stream()
                        .anyMatch(disk -> disk.fill(0) > MoveSearch.FULL && disk.heat > 0)));
    searchAt = isFilling ? run.now : searchAt;
    wasUneven = isUneven;
    wantsCopies =
        layout.disks.size() > 1
            && (isBusy || !pressing.isEmpty() || !shedding.isEmpty() || run.now >= searchAt);
    List<ReplicaMove> planned = logAndFilter(layout, run);
    if (planned.isEmpty() && !stays.wanted().isEmpty()) {
      boolean isAtRest =
          !run.survey.isMoving()
              && run.survey.isFullyReplicated()
              && pressing.isEmpty()
              && shedding.isEmpty()
              && (!isBusy || run.now >= measuredAt);
      planned = followSessions(new PlannedLayout(run.survey, slow, zones), isAtRest, run);
    }
    stays.chooseWanted(run);
    return planned;
  }

  /**
   * Locality is the last goal. Its moves aren't recorded as recent moves, so any other goal may
   * undo them.
   */
  private List<ReplicaMove> followSessions(PlannedLayout layout, boolean mayCopy, PlannerRun run) {
    MoveSearch search = searchIn(layout);
    stays.plan(
        layout,
        lineage -> new LocalitySearch(lineage, layout, search, recentMoves, growth),
        mayCopy,
        run);
    if (!layout.shifts.isEmpty()) {
      measuredAt = run.now + SECONDS_TO_MEASURE;
    }
    return layout.shifts;
  }

  private static ActionKind actionKindOf(Goal goal) {
    return goal == Goal.LEAD ? ActionKind.LEAD : ActionKind.MOVE;
  }

  private MoveSearch searchIn(PlannedLayout layout) {
    return new MoveSearch(
        layout,
        recentMoves,
        growth,
        stays,
        Math.min(MAX_MOVES, MOVES_PER_DISK * layout.disks.size()));
  }

  /** Whether slow disks must take replicas, because free space matters more than speed. */
  private boolean needsSlowDisks(PlannedLayout layout, boolean isFullyReplicated) {
    double emptiest =
        layout.disks.stream()
            .filter(disk -> disk.isSlow)
            .mapToDouble(disk -> disk.fill(0))
            .min()
            .orElse(Double.POSITIVE_INFINITY);
    return layout.disks.stream()
        .filter(disk -> !disk.isSlow && disk.fill(0) > emptiest)
        .anyMatch(disk -> isFullyReplicated ? isFilling(disk) : disk.fill(0) > MoveSearch.FULL);
  }

  private boolean isFilling(Disk disk) {
    return growth.expectedFill(disk, 0) > MoveSearch.FULL;
  }

  /**
   * Returns a batch that may use the slow disks, unless the given one relieves the others well
   * enough.
   */
  private PlannedLayout withSlowDisks(PlannedLayout given, PlannerRun run) {
    boolean relieves = given.disks.stream().anyMatch(disk -> disk.arriving > 0 && !isFilling(disk));
    if (relieves) {
      return given;
    }
    Set<DiskOrServer> slow =
        given.disks.stream()
            .filter(disk -> disk.isSlow)
            .map(disk -> disk.report.part())
            .collect(Collectors.toSet());
    PlannedLayout all = new PlannedLayout(run.survey, Set.of(), Map.of());
    searchIn(all).freeUpSpace(disk -> slow.contains(disk.report.part()));
    return all.shifts.isEmpty() ? given : all;
  }

  private void scheduleSearch(PlannedLayout layout, PlannerRun run) {
    boolean hasMore = !layout.shifts.isEmpty() && run.allows(ActionKind.MOVE);
    searchAt = hasMore ? run.now : run.now + SECONDS_BETWEEN_SEARCHES;
  }

  private boolean noteOverloads(PlannedLayout layout, MoveSearch search, PlannerRun run) {
    Set<ServerId> disturbed = run.survey.disturbed();
    overloads
        .keySet()
        .retainAll(
            layout.disks.stream().map(disk -> disk.report.part()).collect(Collectors.toSet()));
    imbalances.keySet().retainAll(overloads.keySet());
    for (Disk disk : layout.disks) {
      boolean isOverloaded =
          disk.busy() > MoveSearch.OVERLOADED && !disturbed.contains(disk.report.part().server());
      overload(disk).note(isOverloaded, run.now);
      imbalance(disk).note(isOverloaded && search.hasColderDisk(disk), run.now);
    }
    return overloads.values().stream().anyMatch(each -> each.seconds() > 0);
  }

  private TroubleDuration overload(Disk disk) {
    return overloads.computeIfAbsent(disk.report.part(), first -> new TroubleDuration());
  }

  /** Few accesses fall unevenly by chance, so one run's figures are no reason to move. */
  private TroubleDuration imbalance(Disk disk) {
    return imbalances.computeIfAbsent(disk.report.part(), first -> new TroubleDuration());
  }

  private void beginShedding(PlannedLayout layout, Set<DiskOrServer> pressing, double now) {
    double hottest = 0;
    for (Disk disk : layout.disks) {
      if (!disk.isSlow && imbalance(disk).hasLasted() && now >= heatBackoffUntil) {
        hottest = Math.max(hottest, disk.load(0));
      }
    }
    // Hosts queue at the worst disk, which hides those that they will wait for next.
    for (Disk disk : layout.disks) {
      if (disk.isSlow ? !pressing.isEmpty() : hottest > 0 && 2 * disk.load(0) >= hottest) {
        shedding.add(disk.report.part());
      }
    }
  }

  private void search(PlannedLayout layout, MoveSearch search, boolean knowsHeat, PlannerRun run) {
    if (!shedding.isEmpty() && !growth.isKnown(run.now)) {
      // No free space is spent on speed until a pause has shown how hosts fill the disks.
      search.evenSpace(disk -> disk.fill(0) > MoveSearch.FULL);
      return;
    }
    Predicate<Disk> isShedding = disk -> knowsHeat && shedding.contains(disk.report.part());
    if (knowsHeat && run.now >= leadsStayUntil && waitsForLeads(layout)) {
      search.spreadPrimaries(MoveScheduler::leadsTooMuch);
    }
    search.leaveSlowDisks(isShedding.and(disk -> disk.isSlow));
    boolean leavesSlowDisks = layout.shifts.stream().anyMatch(shift -> shift.goal() == Goal.SLOW);
    search.followClasses();
    search.spreadHeat(isShedding.and(disk -> !disk.isSlow));
    if (knowsHeat && (layout.shifts.isEmpty() || !run.allows(ActionKind.MOVE))) {
      shedding.clear();
    }
    // Hosts wait for the whole batch, so evenness doesn't lengthen one that they need.
    search.evenSpace(disk -> !leavesSlowDisks || disk.fill(0) > MoveSearch.FULL);
  }

  private boolean waitsForLeads(PlannedLayout layout) {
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
  private List<ReplicaMove> logAndFilter(PlannedLayout layout, PlannerRun run) {
    boolean advises = run.now >= adviceAt;
    List<ReplicaMove> allowed = new ArrayList<>();
    for (Goal goal : Goal.values()) {
      List<ReplicaMove> shifts =
          layout.batch().stream().filter(shift -> shift.goal() == goal).toList();
      ActionKind lever = actionKindOf(goal);
      if (shifts.isEmpty() || !(run.allows(lever) || advises)) {
        continue;
      }
      run.decide(lever, action(goal, shifts), reason(shifts.get(0), run.survey));
      if (run.allows(lever)) {
        allowed.addAll(shifts);
      } else {
        adviceAt = run.now + SECONDS_BETWEEN_ADVICE;
      }
    }
    for (ReplicaMove shift : allowed) {
      if (shift.goal() == Goal.LEAD) {
        leadsStayUntil = run.now + LEAD_STAYS_SECONDS;
      } else {
        recentMoves.note(shift, run.now);
      }
      measuredAt = run.now + SECONDS_TO_MEASURE;
    }
    last = allowed.isEmpty() ? last : allowed;
    return allowed;
  }

  /**
   * One batch may seem useless because the load has changed. After two, no replica is moved because
   * of heat for a long time.
   */
  void noteGain(boolean hasGained, double now) {
    List<ReplicaMove> forHeat = last.stream().filter(shift -> shift.goal() == Goal.HEAT).toList();
    last = List.of();
    if (forHeat.isEmpty()) {
      return;
    }
    uselessInARow = hasGained ? 0 : uselessInARow + 1;
    if (!hasGained) {
      recentMoves.noteUseless(forHeat, now);
    }
    if (uselessInARow > 1) {
      heatBackoffUntil =
          now + Math.min(MAX_BACKOFF_SECONDS, Math.scalb(FIRST_BACKOFF_SECONDS, uselessInARow - 2));
      shedding.clear();
    }
  }

  static String action(Goal goal, List<ReplicaMove> shifts) {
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
            listed(shifts, ReplicaMove::from),
            listed(shifts, ReplicaMove::to));
  }

  private static String listed(List<ReplicaMove> shifts, Function<ReplicaMove, Object> name) {
    return Words.listed(
        shifts.stream().map(name).map(String::valueOf).distinct().sorted().toList());
  }

  private static String reason(ReplicaMove first, PlannerInput survey) {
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
