package io.sandrift.server.distribution.policy;

import io.sandrift.load.gossip.GossipPace;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which server is the intake of a service (the one that takes its new clients), and when
 * that changes. It has no side effects: each server passes in its own view, and carries out the
 * result.
 *
 * <pre>
 *              TAKE_OVER (the first ever)
 *   free ────────────────────────────────▶ taken ──┐ HAND_OVER: load above the threshold,
 *    ▲  ◀──────── GIVE_UP (by time-out) ──── │ ▲ ◀──┘ by identifier or by rating
 *    └───────────────────────────────────────┘ │
 *         a TAKE_OVER again                    └── TAKE_OVER: the intake is silent
 * </pre>
 *
 * <p>A server takes the role by itself when the role is vacant, or when the intake's status
 * messages have stopped for {@code silence}. Nodes (machines) try one after another: the silent
 * intake's own node first, then the others. Each node is represented by its best-ranked server.
 * With a choice by identifier or rating, a node waits one {@code step} for each node ahead of it.
 * With a choice by timeout, a node waits longer the worse its best rating is. A node's other
 * servers come last, in case its first server fails. The first server to try wins by
 * compare-and-set; the others see the new epoch.
 *
 * <p>The threshold applies to the load of the intake's node. The successor's node must have spare
 * capacity. Only if no node has any does a clearly less loaded server on the intake's node take
 * over.
 *
 * @param choice how the successor is chosen
 * @param threshold load value above which the intake hands over
 * @param hysteresis how far below the threshold a server's load must be to become the intake
 * @param tenure the minimum time as intake before a handover
 * @param silence how long an intake's status messages must have stopped for others to take over;
 *     see {@link #at}
 * @param step the delay between two successive takeover attempts; also the shortest time-out of the
 *     best rated
 * @param longest the time-out of a server whose rating is 0
 */
public record IntakeRules(
    IntakeChoice choice,
    double threshold,
    double hysteresis,
    Duration tenure,
    Duration silence,
    Duration step,
    Duration longest) {

  /** How often an intake sends a status message, unless the cluster is large. */
  private static final Duration HEARTBEAT = GossipPace.forMonitors(1).heartbeat();

  /** After this many heartbeat intervals a message counts as missing, not late. */
  private static final double MIN_HEARTBEATS = 1.5;

  /** This many missed heartbeats always suffice, regardless of their interval. */
  private static final double MAX_HEARTBEATS = 4;

  static final PolicyParameter CHOICE =
      PolicyParameter.choice(
          "choice", "rating", IntakeChoice.words(), "How the next intake is found.");
  static final PolicyParameter THRESHOLD =
      PolicyParameter.number(
          "threshold", 0.8, 0.05, 10, "", "Load value above which the intake hands over.");
  static final PolicyParameter HYSTERESIS =
      PolicyParameter.number(
          "hysteresis", 0.1, 0, 5, "", "How far below the threshold the next one's load must be.");
  static final PolicyParameter TENURE =
      PolicyParameter.number(
          "tenure", 0.5, 0, 3600, "s", "How long an intake stays one before it hands over.");
  static final PolicyParameter SILENCE =
      PolicyParameter.number(
          "silence",
          MAX_HEARTBEATS * HEARTBEAT.toSeconds(),
          MIN_HEARTBEATS * HEARTBEAT.toSeconds(),
          600,
          "s",
          "Others take over after this long without a status message; a running intake sends one every "
              + HEARTBEAT.toSeconds()
              + " s.");
  static final PolicyParameter STEP =
      PolicyParameter.number(
          "step", 0.5, 0.05, 60, "s", "Delay between the takeover attempts of successive servers.");
  static final PolicyParameter LONGEST =
      PolicyParameter.number(
          "longest", 5, 0.1, 600, "s", "With choice=timeout, the wait of a server rated 0.");

  static final List<PolicyParameter> PARAMETERS =
      List.of(CHOICE, THRESHOLD, HYSTERESIS, TENURE, SILENCE, STEP, LONGEST);

  public IntakeRules {
    if (hysteresis >= threshold) {
      throw new IllegalArgumentException(
          "hysteresis is " + hysteresis + ", expected less than the threshold, " + threshold);
    }
    if (longest.compareTo(step) < 0) {
      throw new IllegalArgumentException(
          "longest is " + longest + ", expected at least the step, " + step);
    }
  }

  /** Builds the rules from a policy's values. */
  static IntakeRules of(PolicyValues values) {
    return new IntakeRules(
        IntakeChoice.valueOf(values.text(CHOICE).toUpperCase(Locale.ROOT)),
        values.number(THRESHOLD),
        values.number(HYSTERESIS),
        values.seconds(TENURE),
        values.seconds(SILENCE),
        values.seconds(STEP),
        values.seconds(LONGEST));
  }

  /**
   * Adapts the rules to another heartbeat interval, as in a large cluster. The silence spans at
   * least as many heartbeats as it would in a small cluster, but needs no more than four.
   */
  IntakeRules at(Duration heartbeat) {
    double heartbeats =
        Math.min(MAX_HEARTBEATS, (double) silence.toMillis() / HEARTBEAT.toMillis());
    Duration paced = Duration.ofMillis(Math.round(heartbeats * heartbeat.toMillis()));
    return paced.compareTo(silence) <= 0
        ? this
        : new IntakeRules(choice, threshold, hysteresis, tenure, paced, step, longest);
  }

  /**
   * Decides for the intake itself. It hands over, or resigns, when its load is above the threshold
   * and a fit successor exists, or when it takes no more new clients. It stays while all other
   * servers are as loaded as it is.
   *
   * @param state the current state; no change is proposed unless {@code self} is its intake
   * @param candidates all servers that serve the service, including {@code self}
   */
  public Optional<IntakeChange> asIntake(
      IntakeState state, ServerId self, List<IntakeCandidate> candidates, Instant now) {
    if (!self.equals(state.intake())) {
      return Optional.empty();
    }
    IntakeCandidate own = find(candidates, self);
    boolean leaves = own == null || !own.admits();
    boolean full =
        own != null && own.load() > threshold && !now.isBefore(state.since().plus(tenure));
    if (!leaves && !full) {
      return Optional.empty();
    }
    double limit = leaves ? Double.POSITIVE_INFINITY : threshold - hysteresis;
    List<IntakeCandidate> fit = successors(self, own, candidates, limit);
    if (fit.isEmpty()) {
      return Optional.empty();
    }
    String why =
        leaves
            ? self + " takes no new clients"
            : String.format(
                Locale.ROOT,
                "the load of %s's node is %.2f, above %.2f",
                self,
                own == null ? 0 : own.load(),
                threshold);
    Map<String, Double> numbers =
        Map.of(
            "load", own == null ? 0 : own.load(), "threshold", threshold, "fit", 0.0 + fit.size());
    // A successor on the same node needs no time-out: the node's own list names it.
    if (choice == IntakeChoice.TIMEOUT && !onNodeOf(own, fit.get(0))) {
      return Optional.of(
          new IntakeChange(
              IntakeChange.Kind.GIVE_UP,
              state,
              state.vacated(now),
              why + "; the first whose time-out ends follows",
              numbers));
    }
    ServerId next = fit.get(0).server();
    return Optional.of(
        new IntakeChange(
            IntakeChange.Kind.HAND_OVER,
            state,
            state.takenBy(next, now),
            why + "; " + next + " follows by " + choice.word(),
            numbers));
  }

  /**
   * Decides for a server that isn't the intake. It takes the role when the role is vacant or the
   * intake is silent, and its own delay has passed.
   *
   * @param intakeHeardAt when the intake's last status message arrived; before the first intake,
   *     when this server began to take part; ignored while the role is vacant
   */
  public Optional<IntakeChange> asOther(
      IntakeState state,
      ServerId self,
      Instant intakeHeardAt,
      List<IntakeCandidate> candidates,
      Instant now) {
    Optional<Instant> takeoverTime = takeoverTime(state, self, intakeHeardAt, candidates);
    if (takeoverTime.isEmpty() || now.isBefore(takeoverTime.get())) {
      return Optional.empty();
    }
    String why =
        state.intake() == null
            ? "nobody is the intake"
            : state.intake() + " has been silent for more than " + seconds(silence);
    return Optional.of(
        new IntakeChange(
            IntakeChange.Kind.TAKE_OVER,
            state,
            state.takenBy(self, now),
            why + "; " + self + " takes over by " + choice.word(),
            Map.of(
                "waited",
                Duration.between(waitsFrom(state, intakeHeardAt), now).toMillis() / 1000.0)));
  }

  /**
   * Returns the time at which a server will take over if no message arrives until then, so that the
   * caller can set a timer.
   *
   * @return empty if the server may not become the intake
   */
  public Optional<Instant> takeoverTime(
      IntakeState state, ServerId self, Instant intakeHeardAt, List<IntakeCandidate> candidates) {
    IntakeCandidate own = find(candidates, self);
    if (self.equals(state.intake()) || own == null || !own.admits()) {
      return Optional.empty();
    }
    Instant from = waitsFrom(state, intakeHeardAt);
    Instant free = state.intake() == null ? from : from.plus(silence);
    return Optional.of(free.plus(delay(state, own, candidates)));
  }

  /**
   * How long a server waits when the choice is by time-out: {@code step} when its rating is 1,
   * {@code longest} when it is 0.
   */
  public Duration timeout(double rating) {
    double worse = 1 - Math.min(1, Math.max(0, rating));
    return step.plusMillis(Math.round(longest.minus(step).toMillis() * worse));
  }

  private static Instant waitsFrom(IntakeState state, Instant intakeHeardAt) {
    // A newly named intake has had no time to send a message yet. Before the first intake,
    // each server waits from the time when it learned that an intake is needed.
    boolean isFree = state.intake() == null && state.epoch() > 0;
    return isFree || state.since().isAfter(intakeHeardAt) ? state.since() : intakeHeardAt;
  }

  private Duration delay(IntakeState state, IntakeCandidate own, List<IntakeCandidate> candidates) {
    List<IntakeCandidate> order = inOrder(state, candidates);
    Map<String, IntakeCandidate> firsts = new LinkedHashMap<>();
    order.forEach(each -> firsts.putIfAbsent(each.node(), each));
    if (choice == IntakeChoice.TIMEOUT) {
      if (!own.equals(firsts.get(own.node()))) {
        return timeout(own.effectiveRating()).plus(longest);
      }
      return onNodeOf(find(candidates, state.intake()), own)
          ? step
          : timeout(own.effectiveRating());
    }
    Set<IntakeCandidate> turns = new LinkedHashSet<>(firsts.values());
    turns.addAll(order);
    int before = 0;
    for (IntakeCandidate each : turns) {
      if (each.equals(own)) {
        break;
      }
      before++;
    }
    return step.multipliedBy(before);
  }

  /** Returns all possible successors of a silent or vacant intake, those on its own node first. */
  private List<IntakeCandidate> inOrder(IntakeState state, List<IntakeCandidate> candidates) {
    ServerId last = state.intake() == null ? state.previous() : state.intake();
    List<IntakeCandidate> order = new ArrayList<>(candidates);
    order.removeIf(each -> !each.admits() || each.server().equals(state.intake()));
    order.sort(nodeFirst(find(candidates, state.intake())).thenComparing(order(last)));
    return order;
  }

  /** Returns the possible successors, best first. Servers on the same node come before others. */
  private List<IntakeCandidate> successors(
      ServerId self,
      @Nullable IntakeCandidate own,
      List<IntakeCandidate> candidates,
      double loadLimit) {
    List<IntakeCandidate> fit = new ArrayList<>();
    List<IntakeCandidate> relieving = new ArrayList<>();
    for (IntakeCandidate candidate : candidates) {
      boolean hasCapacity = candidate.admits() && candidate.pressure() <= loadLimit;
      if (!hasCapacity || candidate.server().equals(self)) {
        continue;
      }
      if (candidate.load() <= loadLimit) {
        fit.add(candidate);
      } else if (own != null
          && onNodeOf(own, candidate)
          && candidate.pressure() + hysteresis <= own.pressure()) {
        relieving.add(candidate);
      }
    }
    List<IntakeCandidate> successors = fit.isEmpty() ? relieving : fit;
    successors.sort(nodeFirst(own).thenComparing(order(self)));
    return successors;
  }

  private static Comparator<IntakeCandidate> nodeFirst(@Nullable IntakeCandidate one) {
    return Comparator.comparing(candidate -> onNodeOf(one, candidate) ? 0 : 1);
  }

  private Comparator<IntakeCandidate> order(@Nullable ServerId last) {
    if (choice == IntakeChoice.IDENTIFIER) {
      Comparator<IntakeCandidate> largerFirst =
          Comparator.comparing(
              candidate -> last != null && candidate.server().compareTo(last) > 0 ? 0 : 1);
      return largerFirst.thenComparing(IntakeCandidate::server);
    }
    Comparator<IntakeCandidate> byWorth =
        Comparator.comparingDouble(each -> -each.effectiveRating());
    return byWorth
        .thenComparingDouble(each -> -each.rating())
        .thenComparing(IntakeCandidate::server);
  }

  private static boolean onNodeOf(@Nullable IntakeCandidate own, IntakeCandidate other) {
    return own != null && own.node().equals(other.node());
  }

  private static @Nullable IntakeCandidate find(
      List<IntakeCandidate> candidates, @Nullable ServerId server) {
    for (IntakeCandidate candidate : candidates) {
      if (candidate.server().equals(server)) {
        return candidate;
      }
    }
    return null;
  }

  private static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
  }
}
