package io.sandrift.server.mirroring.state;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sums up a mirror's state for an administrator. The state is ok only if a forced promotion would
 * work now.
 *
 * @param problems the worst first, and one for each cause
 * @param advice that of the worst problem; else a failure that the next round may overcome, or
 *     empty
 */
public record MirrorDiagnosis(
    MirrorView.State state, List<MirrorView.Problem> problems, String advice) {

  private static final Duration MIN_ALERT_LAG = Duration.ofMinutes(5);
  private static final int ALERT_INTERVALS = 3;

  /** A round that still fails so long after it was due has stopped the mirror. */
  private static final Duration MAX_RETRY_TIME = Duration.ofMinutes(1);

  /**
   * What a site knows beside the mirror's record.
   *
   * @param site its own name
   * @param linkFailure why the other site can't be reached; empty if it can
   */
  public record Facts(String site, String linkFailure, Readiness readiness, Instant now) {}

  public static MirrorDiagnosis of(Mirror mirror, Facts facts) {
    MirrorReport peer = mirror.peer();
    List<MirrorView.Problem> found = new ArrayList<>();
    String failure = "";
    if (peer != null && mirror.hasSplitBrain()) {
      found.add(roles(mirror, peer, facts).split());
    }
    if (!facts.linkFailure.isEmpty() || peer == null) {
      MirrorView.Problem absence =
          facts.linkFailure.isEmpty() ? missing(mirror, facts) : unreachable(mirror, facts);
      found.add(absence);
      if (!mirror.hasSplitBrain()) {
        lagging(mirror, facts, absence.advice()).ifPresent(found::add);
      }
    } else if (!mirror.hasSplitBrain()) {
      failure = failure(mirror, peer);
      found.addAll(whileLinked(mirror, peer, facts, failure));
    }
    found.addAll(facts.readiness.problems());
    if (peer != null && facts.linkFailure.isEmpty()) {
      peer.readiness()
          .problems()
          .forEach(
              each ->
                  found.add(new MirrorView.Problem(each.cause(), ofPeer(mirror, each.advice()))));
    }
    Map<Cause, MirrorView.Problem> byCause = new EnumMap<>(Cause.class);
    found.forEach(problem -> byCause.putIfAbsent(Cause.of(problem), problem));
    List<MirrorView.Problem> problems = List.copyOf(byCause.values());
    return problems.isEmpty()
        ? new MirrorDiagnosis(MirrorView.State.OK, problems, failure)
        : new MirrorDiagnosis(state(Cause.of(problems.get(0))), problems, problems.get(0).advice());
  }

  /** The worst of its problems that has one of these causes. */
  public Optional<MirrorView.Problem> problem(Set<Cause> causes) {
    return problems.stream().filter(problem -> causes.contains(Cause.of(problem))).findFirst();
  }

  private static MirrorView.State state(Cause worst) {
    return switch (worst) {
      case SPLIT -> MirrorView.State.SPLIT;
      case SWITCHING -> MirrorView.State.SWITCHING;
      case UNKNOWN, COPYING -> MirrorView.State.COPYING;
      default -> MirrorView.State.BEHIND;
    };
  }

  private static List<MirrorView.Problem> whileLinked(
      Mirror mirror, MirrorReport peer, Facts facts, String failure) {
    RoleAdvice roles = roles(mirror, peer, facts);
    Optional<MirrorView.Problem> deadlock = roles.deadlock();
    if (deadlock.isPresent()) {
      return List.of(deadlock.get());
    }
    if (health(mirror, peer).needsAction()) {
      return List.of(Cause.STOPPED.problem(failure));
    }
    if (!mirror.is(MirrorRole.ACTIVE) && !peer.site().is(MirrorRole.ACTIVE)) {
      return List.of(failure.isEmpty() ? roles.switching() : Cause.SWITCHING.problem(failure));
    }
    if (!failure.isEmpty()
        && lagExceeds(mirror, facts, mirror.settings().interval().plus(MAX_RETRY_TIME))) {
      return List.of(Cause.STOPPED.problem(failure));
    }
    if (mirror.syncedAt() == null) {
      return List.of(Cause.COPYING.problem(failure));
    }
    List<MirrorView.Problem> problems = new ArrayList<>();
    lagging(
            mirror,
            facts,
            "the volumes change faster than they are copied; check the link, and the rate of 'sandrift mirror limit' at the standby")
        .ifPresent(problems::add);
    if (peer.readiness().differsFrom(facts.readiness.outline())) {
      problems.add(
          Cause.COPYING.problem(
              failure.isEmpty()
                  ? "the mirror's volumes, or their names or settings, have changed; the standby is fetching that"
                  : failure));
    }
    return problems;
  }

  private static RoleAdvice roles(Mirror mirror, MirrorReport peer, Facts facts) {
    return new RoleAdvice(
        mirror.name(),
        new RoleAdvice.Side(facts.site, mirror.site(), mirror.newestPointName()),
        new RoleAdvice.Side(mirror.pair(), peer.site(), peer.newestPoint()));
  }

  private static Health health(Mirror mirror, MirrorReport peer) {
    return mirror.health().failure().isEmpty() ? peer.health() : mirror.health();
  }

  private static String failure(Mirror mirror, MirrorReport peer) {
    String failure = health(mirror, peer).failure();
    return failure.equals(mirror.health().failure()) ? failure : ofPeer(mirror, failure);
  }

  /** A refusal that this site has given the other is shown as this site's own. */
  private static String ofPeer(Mirror mirror, String failure) {
    String own = failure.replaceFirst("^at site '[^']*', ", "");
    return own.equals(failure) ? "site '%s' reports: %s".formatted(mirror.pair(), failure) : own;
  }

  private static Optional<MirrorView.Problem> lagging(Mirror mirror, Facts facts, String advice) {
    return lagExceeds(mirror, facts, MIN_ALERT_LAG)
            && lagExceeds(mirror, facts, mirror.settings().interval().multipliedBy(ALERT_INTERVALS))
        ? Optional.of(Cause.LAGGING.problem(advice))
        : Optional.empty();
  }

  private static boolean lagExceeds(Mirror mirror, Facts facts, Duration limit) {
    return facts.now.isAfter(
        Objects.requireNonNullElse(mirror.syncedAt(), mirror.since()).plus(limit));
  }

  private static MirrorView.Problem unreachable(Mirror mirror, Facts facts) {
    String next;
    if (mirror.is(MirrorRole.STANDBY) && !mirror.points().isEmpty()) {
      next =
          ". If %s is lost, make sure that its hosts have stopped, and then, at %s, run 'sandrift mirror promote %s --force'"
              .formatted(mirror.pair(), facts.site, mirror.name());
    } else if (mirror.is(MirrorRole.DEMOTED)) {
      next =
          ". Unless %s has taken over, open the volumes again: at %s, run 'sandrift mirror promote %s'"
              .formatted(mirror.pair(), facts.site, mirror.name());
    } else {
      next = ". Nothing is copied until the link works";
    }
    return Cause.UNREACHABLE.problem(facts.linkFailure + next);
  }

  private static MirrorView.Problem missing(Mirror mirror, Facts facts) {
    if (mirror.hasNamesake() && !mirror.is(MirrorRole.STANDBY)) {
      List<String> sites = Stream.of(facts.site, mirror.pair()).sorted().toList();
      return Cause.STOPPED.problem(
          "each site has a mirror '%1$s' of its own, so neither is copied; delete the one that you don't need, which erases no volume: at %2$s, run 'sandrift mirror delete %1$s', or the same at %3$s"
              .formatted(mirror.name(), sites.get(0), sites.get(1)));
    }
    return mirror.is(MirrorRole.STANDBY)
        ? Cause.ENDED.problem(
            "site '%s' no longer has this mirror; at %s, run 'sandrift mirror delete %s', which opens the volumes, and keeps the recovery points as snapshots"
                .formatted(mirror.pair(), facts.site, mirror.name()))
        : Cause.UNKNOWN.problem(
            "site '%s' doesn't have this mirror yet; if that lasts, see 'sandrift mirror status' there"
                .formatted(mirror.pair()));
  }
}
