package io.sandrift.volume.balance;

import io.sandrift.volume.balance.PlannedLayout.Copy;
import io.sandrift.volume.balance.PlannedLayout.Disk;
import io.sandrift.volume.balance.ReplicaMove.Goal;
import io.sandrift.volume.repartition.GreedySearch;
import io.sandrift.volume.repartition.GreedySearch.Choice;
import io.sandrift.volume.repartition.GreedySearch.Gain;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Chooses which replicas the planner moves, and where to, for one goal after another: leaving slow
 * disks, matching disk classes, spreading heat, and evening out space. Each goal has its own {@link
 * GreedySearch}. No move harms an earlier goal. Used by one thread.
 */
final class MoveSearch {

  /**
   * A disk that is fuller than this gives replicas to any disk that is clearly emptier, and gets
   * none for other reasons.
   */
  static final double FULL = Fullness.Level.FILLING.share();

  static final double OVERLOADED = 0.8;

  private static final double CLEARLY_EMPTIER = 0.04;

  /** Disks of a class count as equally full within this gap. */
  private static final double EVEN = 0.10;

  /**
   * A slow disk's replicas may fill other disks only up to this, or they would be moved straight
   * back.
   */
  private static final double MAX_DESTINATION_FILL = FULL - EVEN;

  /**
   * Space is kept for a thin volume to grow to this many times its data, if its size allows that.
   */
  private static final int MAX_GROWTH = 3;

  /**
   * A slow disk takes about this share of its capacity in one batch, so that space is freed soon.
   */
  private static final double SLOW_BATCH = 0.05;

  static final double HALF_BUSY = 0.5;

  /** A move must repay its copying within an hour. An access copies about 256 KiB. */
  private static final double BYTES_REPAID_BY_HEAT = 3600.0 * (256 << 10);

  /** Heat is noisy, so a move must still gain if its copy is this much hotter than it seems. */
  private static final double MARGIN = 1.5;

  private static final int TINY = 16;
  private static final int DESTINATIONS = 24;

  private final PlannedLayout layout;
  private final RecentReplicaMoves recentMoves;
  private final DiskFillForecast growth;
  private final SessionLocality stays;
  private final int maxMoves;

  MoveSearch(
      PlannedLayout layout,
      RecentReplicaMoves recentMoves,
      DiskFillForecast growth,
      SessionLocality stays,
      int maxMoves) {
    this.layout = layout;
    this.recentMoves = recentMoves;
    this.growth = growth;
    this.stays = stays;
    this.maxMoves = maxMoves;
  }

  /** Takes the copies that hosts use off these slow disks, the most written first. */
  void leaveSlowDisks(Predicate<Disk> isLeft) {
    search(
        Goal.SLOW,
        isLeft,
        disk -> disk.load(0),
        (copy, from, to) ->
            copy.heat() > 0
                    && to.busy() <= OVERLOADED
                    && keepsFreeSpace(copy, to)
                    && layout.suits(copy, from, to, SpaceAdmission.BALANCE)
                ? urgency(copy) + 1 / (1 + to.load(copy.heat())) / 1e6
                : 0);
  }

  /**
   * Whether a disk can take a copy, and still has free space once its volume and the others have
   * grown.
   */
  boolean keepsFreeSpace(Copy copy, Disk to) {
    long more = to.leaving + copy.bytes();
    if (growth.expectedFill(to, more) > MAX_DESTINATION_FILL) {
      return false;
    }
    long each = Math.min(copy.load().fullBytes(), MAX_GROWTH * copy.bytes()) - copy.bytes();
    return each <= 0 || to.fill(more + each * (1 + to.arrivals + siblings(copy, to))) <= FULL;
  }

  /** A home server keeps its volumes' copies until it is somewhat fuller than a new one may be. */
  private boolean staysWithItsSession(Copy copy, Disk from, Disk to) {
    return !from.server().equals(to.server())
        && stays.isAt(copy.load().lineage(), from.server())
        && growth.expectedFill(from, 0) <= MAX_DESTINATION_FILL;
  }

  static long siblings(Copy copy, Disk disk) {
    return disk.copies.stream()
        .filter(other -> other.load().lineage().equals(copy.load().lineage()))
        .count();
  }

  /** Another copy can answer the reads, so those count little. */
  private static double urgency(Copy copy) {
    return copy.load().writes() + copy.led() + copy.heat() / 1000;
  }

  /**
   * Frees space on the disks that are filling up, by moving replicas to fast disks that keep enough
   * free space, or else to slow ones. The layout must treat no disk as slow.
   */
  void freeUpSpace(Predicate<Disk> isSlow) {
    search(
        Goal.SPACE,
        isSlow.negate().and(disk -> growth.expectedFill(disk, 0) > FULL),
        disk -> disk.fill(0),
        (copy, from, to) ->
            (isSlow.test(to)
                        ? to.arriving < SLOW_BATCH * to.report.capacityBytes()
                        : growth.expectedFill(to, copy.bytes()) <= FULL)
                    && freesEnough(copy, from, to)
                    && growth.expectedFill(from, 0) > MAX_DESTINATION_FILL
                    && to.fill(copy.bytes()) <= from.fill(-copy.bytes())
                    && layout.suits(
                        copy, from, to, SpaceAdmission.forFreeingSpace(from.fullness(0)))
                ? (isSlow.test(to) ? 0 : 1) + (1 - to.fill(0)) * fitnessToFreeSpace(copy, from)
                : 0);
  }

  /**
   * From 0 to 1. A disk that hosts are filling gives a copy that they write; others an unused one.
   */
  private double fitnessToFreeSpace(Copy copy, Disk from) {
    if (growth.expectedFill(from, 0) <= FULL) {
      return 1 / (1 + copy.heat());
    }
    double size = Math.min(1, 100.0 * copy.bytes() / from.report.capacityBytes());
    double written = growth.isGrowing(from) ? copy.load().writes() : 0;
    return size * (1 + written) / (2 + copy.heat());
  }

  /** Space may undo another move, but not for a copy that is tiny beside the others. */
  private boolean freesEnough(Copy copy, Disk from, Disk to) {
    return copy.bytes() > 0
        && (recentMoves.allows(copy, from, to)
            || from.copies.stream().allMatch(other -> other.bytes() < TINY * copy.bytes()));
  }

  /**
   * Brings copies to the class of disk that their volume asks for. They are spread evenly over
   * those disks.
   */
  void followClasses() {
    search(
        Goal.CLASS,
        disk -> disk.copies.stream().anyMatch(copy -> !copy.belongsOn(disk)),
        disk -> disk.fill(0),
        (copy, from, to) ->
            !copy.belongsOn(from)
                    && copy.belongsOn(to)
                    && layout.suits(copy, from, to, SpaceAdmission.BALANCE)
                ? (1 - to.fill(0)) / (1 + to.arrivals)
                : 0);
  }

  /** Whether {@link #evenSpace} may find something, which needs no list of copies. */
  boolean isUneven() {
    return !uneven().isEmpty();
  }

  /** The lowest fill in each class. */
  private Map<String, Double> emptiest() {
    Map<String, Double> emptiest = new HashMap<>();
    layout.disks.stream()
        .filter(disk -> disk.takesCopies)
        .forEach(disk -> emptiest.merge(disk.report.diskClass(), disk.fill(0), Math::min));
    return emptiest;
  }

  private Set<Disk> uneven() {
    Map<String, Double> emptiest = emptiest();
    double ofAll = emptiest.values().stream().min(Double::compare).orElse(1.0);
    return layout.disks.stream()
        .filter(
            disk ->
                disk.fill(0) > Math.max(FULL, ofAll + CLEARLY_EMPTIER)
                    || disk.fill(0) > emptiest.getOrDefault(disk.report.diskClass(), 1.0) + EVEN)
        .collect(Collectors.toSet());
  }

  /** Moves replicas off these disks if they are full, or fuller than others of their class. */
  void evenSpace(Predicate<Disk> mayGive) {
    boolean isCalm = layout.disks.stream().allMatch(disk -> disk.busy() < HALF_BUSY);
    search(
        Goal.SPACE,
        mayGive.and(uneven()::contains),
        disk -> disk.fill(0),
        (copy, from, to) -> spaceGain(copy, from, to, isCalm));
  }

  /** Prefers a copy whose heat is better placed there too, then an unused one, then a large one. */
  private double spaceGain(Copy copy, Disk from, Disk to, boolean isCalm) {
    boolean isSameClass = from.report.diskClass().equals(to.report.diskClass());
    boolean evensHeat = !isCalm && evensHeat(copy, from, to);
    boolean mayMove =
        from.fill(0) > FULL
            || (isSameClass
                && !layout.areWeighted(from, to)
                && !staysWithItsSession(copy, from, to)
                && recentMoves.allows(copy, from, to)
                && to.leaving == 0
                && (isCalm || to.load(0) < from.load(0) || copy.heat() == 0));
    if (!mayMove
        || !freesEnough(copy, from, to)
        || overshoots(copy, from, to)
        || !layout.suits(copy, from, to, SpaceAdmission.forFreeingSpace(from.fullness(0)))) {
      return 0;
    }
    double evened =
        (from.fill(0) - to.fill(copy.bytes())) * (from.fill(0) - from.fill(-copy.bytes()));
    return (layout.keepsZones(copy, from, to) ? 16 : 0)
        + (isSameClass ? 4 : 0)
        + (isSameClass || copy.belongsOn(to) ? 8 : 0)
        + (evensHeat
            ? 2 + heatGain(copy, from, to) / (1 + heatGain(copy, from, to))
            : fitnessToFreeSpace(copy, from) + evened);
  }

  /**
   * A move may leave its destination a little fuller than its source. But a written copy takes its
   * growth along, so among filling disks that would only pass the shortage on.
   */
  private static boolean overshoots(Copy copy, Disk from, Disk to) {
    boolean mayRunFull = copy.load().writes() > 0 && to.fill(copy.bytes()) > FULL;
    return to.fill(copy.bytes()) > from.fill(mayRunFull ? -copy.bytes() : -copy.bytes() / 4);
  }

  /**
   * Whether a disk has twice the load of one that is less than half busy. An even load never has
   * that.
   */
  boolean hasColderDisk(Disk hot) {
    return layout.disks.stream()
        .anyMatch(
            disk -> disk.takesCopies && disk.busy() < HALF_BUSY && 2 * disk.load(0) < hot.load(0));
  }

  /** Moves hot copies off these disks, until no other disk would serve them better. */
  void spreadHeat(Predicate<Disk> isHot) {
    search(
        Goal.HEAT,
        isHot,
        disk -> disk.load(0),
        (copy, from, to) ->
            evensHeat(copy, from, to)
                    && recentMoves.allows(copy, from, to)
                    && to.busy() <= OVERLOADED
                    && growth.expectedFill(to, to.leaving + copy.bytes())
                        <= Math.max(FULL, from.fill(-copy.bytes()))
                    && copy.bytes() <= copy.heat() * BYTES_REPAID_BY_HEAT
                    && layout.suits(copy, from, to, SpaceAdmission.BALANCE)
                ? heatGain(copy, from, to) / Math.max(1, copy.bytes())
                : 0);
  }

  private static boolean evensHeat(Copy copy, Disk from, Disk to) {
    return copy.heat() > from.heat / 1000 && to.load(MARGIN * copy.heat()) < from.load(0);
  }

  /** The primary role moves with its copy, so a move that evens the roles too counts double. */
  private static double heatGain(Copy copy, Disk from, Disk to) {
    boolean needsLeads =
        (to.led + copy.heat()) / to.speed < (from.led - copy.heat()) / from.speed
            && to.led <= to.heat;
    return copy.heat()
        * (from.load(0) - to.load(copy.heat()))
        * (needsLeads == copy.led() > 0 ? 2 : 1);
  }

  /** Hands primary roles to the copies on disks that answer fewer reads. This copies nothing. */
  void spreadPrimaries(Predicate<Disk> isHot) {
    for (Disk from : layout.disks.stream().filter(isHot).toList()) {
      for (Copy copy : from.copies) {
        if (copy.led() > 0 && layout.mayLeave(copy, from) && layout.shifts.size() < maxMoves) {
          layout.holders(copy).stream()
              .filter(
                  to ->
                      to.takesCopies
                          && layout.isFree(copy, from, to)
                          && layout.mayBePrimary(copy, to)
                          && (to.led + MARGIN * copy.led()) / to.speed < from.led / from.speed)
              .min(Comparator.comparingDouble(to -> to.led / to.speed))
              .ifPresent(to -> layout.shift(copy, from, to, Goal.LEAD));
        }
      }
    }
  }

  private void search(
      Goal goal, Predicate<Disk> isSource, ToDoubleFunction<Disk> badness, Gain<Copy, Disk> gain) {
    Comparator<Disk> order = Comparator.comparingDouble(badness);

    List<Disk> takers =
        new ArrayList<>(layout.disks.stream().filter(disk -> disk.takesCopies).toList());
    GreedySearch.balance(
        layout.disks.stream().filter(isSource).toList(),
        order,
        maxMoves - layout.shifts.size(),
        from -> {
          takers.sort(order);
          Optional<Choice<Copy, Disk>> best =
              choose(from, destinations(from, takers), badness, gain);
          best.ifPresent(choice -> layout.shift(choice.copy(), from, choice.to(), goal));
          return best.isPresent();
        });
  }

  /** The disks of its own server, and the best few of each class. */
  private static List<Disk> destinations(Disk from, List<Disk> bestFirst) {
    Map<String, Integer> taken = new HashMap<>();
    List<Disk> chosen = new ArrayList<>();
    for (Disk to : bestFirst) {
      if (to.server().equals(from.server())
          || taken.merge(to.report.diskClass(), 1, Integer::sum) <= DESTINATIONS) {
        chosen.add(to);
      }
    }
    return chosen;
  }

  /**
   * A replica goes to another server if a disk there is nearly as good; see {@link
   * PlannedLayout#batch}.
   */
  private Optional<Choice<Copy, Disk>> choose(
      Disk from, List<Disk> destinations, ToDoubleFunction<Disk> badness, Gain<Copy, Disk> gain) {
    List<Copy> copies = from.copies.stream().filter(copy -> layout.mayLeave(copy, from)).toList();
    Optional<Choice<Copy, Disk>> best = GreedySearch.best(copies, from, destinations, gain);
    if (best.isEmpty()
        || !best.get().to().server().equals(from.server())
        || best.get().copy().load().replicas().size() == 1) {
      return best;
    }
    double nearly =
        0.75 * badness.applyAsDouble(best.get().to()) + 0.25 * badness.applyAsDouble(from);
    List<Disk> elsewhere =
        destinations.stream()
            .filter(
                to ->
                    !to.server().equals(from.server())
                        && (from.isSlow || badness.applyAsDouble(to) <= nearly))
            .toList();
    return GreedySearch.best(copies, from, elsewhere, gain).or(() -> best);
  }
}
