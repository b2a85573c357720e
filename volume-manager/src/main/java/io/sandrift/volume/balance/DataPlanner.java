package io.sandrift.volume.balance;

import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.Decision.Lever;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides how to rebalance data when disks or servers are slow, hot or full: which to avoid, which replicas and primary roles to move, and which volumes to throttle. It takes the cheapest action first, and escalates only if hosts still wait. A new master creates a new planner, and continues from the stored state. Used by one thread.
 *
 * <p>See docs/decisions/0018-one-planner-for-data.md.
 */
public final class DataPlanner {

  /** How often to plan while hosts work. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final int DECISIONS_KEPT = 50;

  /**
   * The result of one run of the planner.
   *
   * @param tests the disks and servers whose speed is to be probed
   * @param shifts the replica moves to begin now
   * @param limits all IOPS limits that are to be in force now
   * @param wantsCopies whether the next reports are to list replicas
   */
  public record Outcome(
      BalanceState state,
      Set<Part> tests,
      List<Shift> shifts,
      List<NeighbourLimit> limits,
      boolean wantsCopies) {}

  private final SlowParts slowParts = new SlowParts();
  private final MoveRounds moves = new MoveRounds();
  private final ZoneStays zones = new ZoneStays();
  private final Minimums minimums = new Minimums();

  /** When each decision's gain is to be measured. */
  private final Map<Decision, Double> gainAt = new HashMap<>();

  /**
   * @param at the wall-clock time, used only for the timestamps that users see
   * @param uptime of this planner, by a monotonic clock
   */
  public Outcome plan(Mode mode, BalanceState state, Survey survey, Instant at, Duration uptime) {
    if (mode == Mode.OFF) {
      return new Outcome(
          state.next(List.of(), state.decisions()), Set.of(), List.of(), List.of(), false);
    }
    Round round = new Round(mode, survey, at, uptime.toMillis() / 1e3);
    List<SlowPart> slow =
        Relief.next(slowParts.judge(state.slow(), round), slowParts.pressing(), state, round);
    Set<Part> slowOnes = slow.stream().map(SlowPart::part).collect(Collectors.toSet());
    List<Shift> shifts =
        new ArrayList<>(moves.next(slowOnes, slowParts.pressing(), zones.note(round), round));
    shifts.addAll(zones.next(slowOnes, shifts, round));
    List<NeighbourLimit> limits = minimums.next(round);
    return new Outcome(
        state.next(slow, log(state.decisions(), round)),
        slowParts.tests(),
        shifts,
        limits,
        moves.wantsCopies() || minimums.wantsCopies() || !zones.wanted().isEmpty());
  }

  /** The lineage whose replicas the next reports are to list in full, as of the last run. */
  public @Nullable VolumeId wantedLineage() {
    return moves.wantedLineage();
  }

  /** Further such lineages, whose primaries are to follow their sessions into a zone. */
  public List<VolumeId> followingLineages() {
    return zones.wanted();
  }

  /** The volumes whose minimum cannot be met, as of the last run. */
  public List<String> unmetMinimums() {
    return minimums.unmet();
  }

  private List<Decision> log(List<Decision> earlier, Round round) {
    gainAt.keySet().retainAll(earlier);
    Deque<Decision> all = new ArrayDeque<>();
    earlier.forEach(decision -> all.add(withGain(decision, round)));
    for (Decision decision : round.decisions) {
      all.addFirst(decision);
      if (!decision.advice()) {
        gainAt.put(decision, round.now + Round.PATIENCE_SECONDS);
      }
    }
    return all.stream().limit(DECISIONS_KEPT).toList();
  }

  private Decision withGain(Decision decision, Round round) {
    if (decision.lever() == Lever.MOVE && round.survey.isMoving()) {
      gainAt.replace(decision, round.now + Round.PATIENCE_SECONDS);
    }
    if (round.now < gainAt.getOrDefault(decision, Double.POSITIVE_INFINITY)) {
      return decision;
    }
    Decision.Service now = round.survey.service(decision.volume());
    if (decision.lever() == Lever.MOVE) {
      moves.noteGain(
          now.iops() > decision.before().iops()
              || now.waitMillis() < decision.before().waitMillis(),
          round.now);
    }
    return decision.withGain(now);
  }
}
