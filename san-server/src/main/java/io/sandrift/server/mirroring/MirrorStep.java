package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.DepartedVolumes;
import io.sandrift.server.mirroring.site.KeptSnapshots;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.SourceVolumes;
import io.sandrift.server.mirroring.site.StandbyGuard;
import io.sandrift.server.mirroring.site.StandbyNames;
import io.sandrift.server.mirroring.state.KeepRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.PointContents;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.server.mirroring.state.Verification;
import io.sandrift.server.mirroring.transfer.Round;
import io.sandrift.server.mirroring.transfer.Verifier;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.space.Fullness;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Does the work that one mirror needs next, at its leader, and remembers when more is due. The
 * scheduler runs one step of a mirror at a time.
 */
final class MirrorStep {

  private static final Logger log = LoggerFactory.getLogger(MirrorStep.class);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(10);

  /** The command that began a change of role usually finishes it within this time. */
  private static final Duration ROLE_CHANGE_GRACE = Duration.ofSeconds(5);

  private static final Duration UPKEEP_INTERVAL = Duration.ofMinutes(1);
  private static final Duration VERIFICATION_INTERVAL = Duration.ofDays(30);

  /** On a nearly full site, a mirror that has made no progress for so long loses its points. */
  private static final Duration MAX_STANDSTILL = Duration.ofHours(1);

  /** Looking for pending changes visits every volume, so the scheduler's other ticks skip it. */
  private static final int TICKS_PER_CHANGE_CHECK = 4;

  /** What a leader needs for its steps. */
  record Tools(
      Site site,
      MirrorRecords records,
      Pairs pairs,
      RoleChanges roles,
      Round round,
      Verifier verifier) {}

  private final Tools tools;
  private final Site site;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  // Written by the thread that has set isRunning.
  private List<Object> lastTriggers = List.of();
  private List<Object> lastChanges = List.of();
  private int ticks;
  private long dueAtNanos;
  private boolean hasFailed;
  private boolean wasRoundLast;

  MirrorStep(Tools tools) {
    this.tools = tools;
    this.site = tools.site();
  }

  /** Returns true if work is due, in which case the caller must {@link #run} it. Doesn't block. */
  boolean claimIfDue(Mirror mirror) {
    if (!isRunning.compareAndSet(false, true)) {
      return false;
    }
    long now = System.nanoTime();
    List<Object> triggers = triggers(mirror);
    if (!triggers.equals(lastTriggers)) {
      lastTriggers = triggers;
      dueAtNanos = now + (mirror.is(MirrorRole.STANDBY) ? 0 : ROLE_CHANGE_GRACE.toNanos());
    }
    if (++ticks % TICKS_PER_CHANGE_CHECK == 0) {
      List<Object> changes = pendingChanges(mirror);
      if (!changes.isEmpty() && !changes.equals(lastChanges)) {
        dueAtNanos = now;
      }
      lastChanges = changes;
    }
    boolean isDue =
        now - dueAtNanos >= 0 || (!hasFailed && mirror.verification() != null && canFollow(mirror));
    isRunning.set(isDue);
    return isDue;
  }

  /** A change of any of these ends the wait for the interval. */
  private static List<Object> triggers(Mirror mirror) {
    MirrorReport peer = mirror.peer();
    return mirror.is(MirrorRole.STANDBY) && peer != null
        ? List.of(
            mirror.generation(),
            mirror.syncRequests(),
            mirror.settings(),
            peer.site(),
            peer.syncRequests())
        : List.of(mirror.generation());
  }

  /** What a promotion would lack, and a round would bring. That doesn't wait for the interval. */
  private List<Object> pendingChanges(Mirror mirror) {
    MirrorReport peer = mirror.peer();
    if (peer == null || !canFollow(mirror)) {
      return List.of();
    }
    StandbyNames names = new StandbyNames(site, tools.records());
    List<Object> changes = new ArrayList<>();
    if (peer.readiness().differsFrom(mirror.receivedOutline())) {
      changes.add(peer.readiness().outline());
    }
    names.missing(mirror).stream()
        .filter(name -> names.obstacle(mirror, name).isEmpty())
        .forEach(changes::add);
    mirror.newestPoint().stream()
        .flatMap(point -> point.parts().stream())
        .filter(part -> hasLostData(mirror, part))
        .forEach(changes::add);
    return changes;
  }

  private boolean hasLostData(Mirror mirror, RecoveryPoint.Part part) {
    return mirror
        .volume(part.key())
        .flatMap(member -> site.find(member.id()))
        .filter(volume -> site.losses(volume) != part.losses())
        .isPresent();
  }

  private static boolean canFollow(Mirror mirror) {
    MirrorReport peer = mirror.peer();
    return mirror.is(MirrorRole.STANDBY)
        && peer != null
        && peer.site().offersPoints()
        && peer.site().epoch() == mirror.site().epoch();
  }

  /**
   * @param shouldYield whether other mirrors are waiting for this thread, or the server is stopping
   */
  void run(Mirror seen, BooleanSupplier shouldYield) {
    Mirror mirror = seen;
    try {
      mirror = withoutDamagedLag(tools.records().current(seen));
      work(mirror, shouldYield);
      hasFailed = false;
    } catch (MirrorException e) {
      boolean isLasting =
          e.reason() == MirrorException.Reason.REFUSED
              || e.reason() == MirrorException.Reason.INVALID;
      fail(mirror, e, isLasting, e.reason() != MirrorException.Reason.SUPERSEDED);
    } catch (LineageException e) {
      fail(mirror, e, e.reason() == LineageException.Reason.REFUSED, true);
    } catch (VolumeRefusedException | CatalogException e) {
      fail(mirror, e, e instanceof VolumeRefusedException, true);
    } catch (RuntimeException bug) {
      fail(mirror, bug, true, true);
      throw bug;
    } finally {
      isRunning.set(false);
    }
  }

  /**
   * A standby whose newest point is damaged has no lag: it lacks the data until they are copied
   * again.
   */
  private Mirror withoutDamagedLag(Mirror mirror) {
    boolean isDamaged =
        mirror.is(MirrorRole.STANDBY)
            && mirror.syncedAt() != null
            && site.findAll(mirror.volumes()).stream()
                .anyMatch(
                    volume ->
                        site.snapshot(volume, mirror.newestPointName())
                            .filter(point -> site.isDamaged(volume, point))
                            .isPresent());
    return isDamaged ? tools.records().edit(mirror, draft -> draft.syncedAt = null) : mirror;
  }

  private void work(Mirror mirror, BooleanSupplier shouldYield) {
    long began = System.nanoTime();
    Verification verification = mirror.verification();
    // If rounds take longer than the interval, one is always due, so a verification takes turns.
    boolean mayVerify = began - dueAtNanos < 0 || (wasRoundLast && canRoundWait(mirror));
    wasRoundLast = false;
    if (canFollow(mirror) && mayVerify && verification != null && mirror.transfer() == null) {
      tools.verifier().run(mirror, verification);
    } else if (canFollow(mirror)) {
      boolean isCurrent = tools.round().run(mirror, shouldYield) == Round.Outcome.CURRENT;
      dueAtNanos = began + (isCurrent ? mirror.settings().interval().toNanos() : 0);
      wasRoundLast = true;
      if (verification == null && isVerificationDue(mirror)) {
        tools.records().edit(mirror, draft -> draft.verification = Verifier.begin(mirror));
      }
    } else {
      dueAtNanos = began + UPKEEP_INTERVAL.toNanos();
      if (mirror.is(MirrorRole.STANDBY)) {
        new StandbyGuard(site, tools.records()).saveUsersData(mirror);
      } else if (mirror.is(MirrorRole.ACTIVE)) {
        freeSpace(mirror);
        // Frees a volume that has lost the label for another mirror, even if no standby asks.
        tools
            .records()
            .change(mirror, new SourceVolumes(site, tools.records())::withCurrentVolumes);
      } else {
        tools.roles().finish(mirror);
      }
    }
  }

  /**
   * Not in a switch-over, where hosts wait for it. Nor after a very long round: a nearly full
   * active site would take the pause for a standstill, and delete its points.
   */
  private boolean canRoundWait(Mirror mirror) {
    MirrorReport peer = mirror.peer();
    Instant syncedAt = mirror.syncedAt();
    return peer != null
        && peer.site().is(MirrorRole.ACTIVE)
        && syncedAt != null
        && !hasPassed(syncedAt, MAX_STANDSTILL);
  }

  private boolean isVerificationDue(Mirror mirror) {
    Instant verified = mirror.health().verified();
    return !mirror.points().isEmpty()
        && hasPassed(verified == null ? mirror.since() : verified, VERIFICATION_INTERVAL);
  }

  /** Lets the points go that an active site no longer needs, or can't afford. */
  private void freeSpace(Mirror mirror) {
    MirrorReport peer = mirror.peer();
    boolean isCopying =
        peer != null
            && peer.transfer() != null
            && peer.health().failure().isEmpty()
            && tools
                .pairs()
                .cached(mirror.pair())
                .filter(pair -> pair.failure().isEmpty())
                .isPresent();
    boolean mustDrop =
        !isCopying
            && hasPassed(mirror.since(), MAX_STANDSTILL)
            && mirror
                .newestPoint()
                .filter(
                    point ->
                        hasPassed(point.asOf(), MAX_STANDSTILL.plus(mirror.settings().interval())))
                .isPresent()
            && site.findAll(mirror.volumes()).stream()
                .anyMatch(
                    volume -> site.serverAbove(Fullness.Level.NEARLY_FULL, volume).isPresent());
    if (mustDrop) {
      log.warn(
          "Mirror '{}' deletes its recovery points here, since space is short; its volumes will be compared",
          mirror.name());
    }
    Mirror rest =
        tools
            .records()
            .edit(
                mirror,
                draft -> {
                  if (mustDrop) {
                    draft.points =
                        draft.points.stream()
                            .filter(point -> !mirror.points().contains(point))
                            .toList();
                  }

                  draft.health = draft.health.succeeded();
                });
    PointContents contents = new KeptSnapshots(site).contents(rest);
    new DepartedVolumes(site, tools.records())
        .removeExpired(
            tools
                .records()
                .change(
                    rest,
                    now -> KeepRules.afterPromotion(now.requireGenerationOf(rest), contents)));
  }

  private boolean hasPassed(Instant start, Duration time) {
    return site.clock().earliest().isAfter(start.plus(time));
  }

  private void fail(Mirror mirror, RuntimeException failure, boolean isLasting, boolean isShown) {
    hasFailed = true;
    dueAtNanos = System.nanoTime() + (isLasting ? REFUSAL_PAUSE : RETRY_PAUSE).toNanos();
    String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    if (!isShown || mirror.health().equals(mirror.health().failed(reason, isLasting))) {
      return;
    }
    log.atLevel(isLasting ? Level.WARN : Level.INFO)
        .log("Mirror '{}' waits: {}", mirror.name(), reason);
    try {
      tools.records().edit(mirror, draft -> draft.health = draft.health.failed(reason, isLasting));
    } catch (MirrorException | CatalogException e) {
      log.debug("The failure of mirror '{}' isn't recorded: {}", mirror.name(), e.getMessage());
    }
  }
}
