package io.sandrift.volume.balance;

import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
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
import java.util.stream.Stream;

/**
 * Decides how to rebalance data when disks or servers are slow, hot or full: which to avoid, which
 * replicas and primary roles to move, and which volumes to throttle. It takes the cheapest action
 * first, and escalates only if hosts still wait. A new master creates a new planner, and continues
 * from the stored state. Used by one thread.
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
      Set<DiskOrServer> tests,
      List<ReplicaMove> shifts,
      List<NeighbourLimit> limits,
      boolean wantsCopies) {}

  private final SlowPartDetector slowParts = new SlowPartDetector();
  private final MoveScheduler moves = new MoveScheduler();
  private final ZoneAffinity zones = new ZoneAffinity();
  private final MinIopsController minimums = new MinIopsController();

  /** When each decision's gain is to be measured. */
  private final Map<PlannerDecision, Double> gainAt = new HashMap<>();

  private Map<VolumeId, LocalityOutlook> outlooks = Map.of();

  /**
   * @param at the wall-clock time, used only for the timestamps that users see
   * @param uptime of this planner, by a monotonic clock
   */
  public Outcome plan(
      BalanceMode mode, BalanceState state, PlannerInput survey, Instant at, Duration uptime) {
    if (mode == BalanceMode.OFF) {
      outlooks = Map.of();
      return new Outcome(
          state.next(List.of(), state.decisions()), Set.of(), List.of(), List.of(), false);
    }
    PlannerRun run = new PlannerRun(mode, survey, at, uptime.toMillis() / 1e3);
    List<SlowPart> slow =
        LoadShedding.next(slowParts.detect(state.slow(), run), slowParts.pressing(), state, run);
    Set<DiskOrServer> slowOnes = slow.stream().map(SlowPart::part).collect(Collectors.toSet());
    List<ReplicaMove> shifts =
        new ArrayList<>(moves.next(slowOnes, slowParts.pressing(), zones.note(run), run));
    shifts.addAll(zones.next(slowOnes, shifts, run));
    outlooks = moves.outlooks(run);
    List<NeighbourLimit> limits = minimums.next(run);
    return new Outcome(
        state.next(slow, log(state.decisions(), run)),
        slowParts.tests(),
        shifts,
        limits,
        moves.wantsCopies() || minimums.wantsCopies() || !zones.wanted().isEmpty());
  }

  /** The lineages whose replicas the next reports are to list in full, as of the last run. */
  public List<VolumeId> followingLineages() {
    return Stream.concat(moves.wanted().stream(), zones.wanted().stream()).distinct().toList();
  }

  /** What follows the session of each lineage in use, as of the last run. */
  public Map<VolumeId, LocalityOutlook> outlooks() {
    return outlooks;
  }

  /** The volumes whose minimum cannot be met, as of the last run. */
  public List<String> unmetMinimums() {
    return minimums.unmet();
  }

  private List<PlannerDecision> log(List<PlannerDecision> earlier, PlannerRun run) {
    gainAt.keySet().retainAll(earlier);
    Deque<PlannerDecision> all = new ArrayDeque<>();
    earlier.forEach(decision -> all.add(withGain(decision, run)));
    for (PlannerDecision decision : run.decisions) {
      all.addFirst(decision);
      if (!decision.advice()) {
        gainAt.put(decision, run.now + PlannerRun.SETTLE_SECONDS);
      }
    }
    return all.stream().limit(DECISIONS_KEPT).toList();
  }

  private PlannerDecision withGain(PlannerDecision decision, PlannerRun run) {
    if (decision.lever() == ActionKind.MOVE && run.survey.isMoving()) {
      gainAt.replace(decision, run.now + PlannerRun.SETTLE_SECONDS);
    }
    if (run.now < gainAt.getOrDefault(decision, Double.POSITIVE_INFINITY)) {
      return decision;
    }
    PlannerDecision.HostPerformance now = run.survey.service(decision.volume());
    if (decision.lever() == ActionKind.MOVE) {
      moves.noteGain(
          now.iops() > decision.before().iops()
              || now.waitMillis() < decision.before().waitMillis(),
          run.now);
    }
    return decision.withGain(now);
  }
}
