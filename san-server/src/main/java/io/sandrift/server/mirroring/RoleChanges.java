package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.KeptSnapshots;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.ReadinessCheck;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.SourceVolumes;
import io.sandrift.server.mirroring.site.StandbyGuard;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirrorRules;
import io.sandrift.server.mirroring.state.PromotionRules;
import io.sandrift.server.mirroring.state.SiteRole;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Demotes and promotes this site. {@link MirrorRules} decides each change; this class does the work
 * of the roles closing and opening. If its server dies meanwhile, the mirror's leader finishes it.
 * Safe for all threads; blocks.
 */
public final class RoleChanges {

  private static final Logger log = LoggerFactory.getLogger(RoleChanges.class);

  /** Shorter than clients wait for an answer. */
  private static final Duration FINAL_POINT_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration FINAL_POINT_PAUSE = Duration.ofMillis(100);

  private final Site site;
  private final MirrorRecords records;
  private final Pairs pairs;
  private final PeerWatch peer;
  private final Opening opening;

  RoleChanges(Site site, MirrorRecords records, Pairs pairs) {
    this.site = site;
    this.records = records;
    this.pairs = pairs;
    this.peer = new PeerWatch(site, records, pairs);
    this.opening = new Opening(site, records);
  }

  /**
   * Closes the volumes to hosts, and takes the final point.
   *
   * @param vacate throws if hosts have a volume, or detaches them
   */
  public Mirror demote(String name, Consumer<Volume> vacate) {
    Mirror seen = records.named(name);
    Mirror mirror = seen.is(MirrorRole.OPENING) ? finish(seen) : seen;
    if (mirror.is(MirrorRole.ACTIVE)) {
      SourceVolumes source = new SourceVolumes(site, records);
      List<Volume> volumes = site.findAll(source.withCurrentVolumes(mirror).volumes());
      // Before hosts are disturbed: without a final point, neither site would be open.
      source.requirePointPossible(mirror, volumes);
      volumes.forEach(vacate);
      mirror =
          apply(
              mirror,
              now -> source.withCurrentVolumes(now).in(MirrorRules.demote(now.site()), site.now()));
    }
    Mirror closed = mirror.is(MirrorRole.CLOSING) ? finishClosing(mirror) : mirror;
    Mirror refreshed = peer.tryRefresh(closed).orElse(closed);
    return refreshed.is(MirrorRole.STANDBY)
        ? new StandbyGuard(site, records).saveUsersData(refreshed)
        : refreshed;
  }

  /**
   * The mirror's leader also finishes a closing that takes long, and whoever began last takes the
   * final point. So this waits for the other, since a new attempt would interrupt that one in turn.
   */
  private Mirror finishClosing(Mirror closing) {
    long deadline = System.nanoTime() + FINAL_POINT_TIMEOUT.toNanos();
    try {
      return finish(closing);
    } catch (MirrorException e) {
      if (e.reason() != MirrorException.Reason.SUPERSEDED) {
        throw e;
      }
    }
    while (System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(FINAL_POINT_PAUSE.toNanos());
      Mirror now = records.current(closing);
      if (now.generation() != closing.generation()) {
        return now;
      }
    }
    throw MirrorException.unavailable(
        "mirror '%1$s' is closed to hosts, and is still taking its final point; wait until 'sandrift mirror status %1$s' says that it is demoted",
        closing.name());
  }

  /** Makes this site active without losing a write. The other site must be demoted. */
  public Mirror promote(String name) {
    Mirror mirror = records.named(name);
    if (mirror.is(MirrorRole.DEMOTED)) {
      // The other site may have been forced meanwhile.
      mirror = peer.tryRefresh(mirror).orElse(mirror);
    }
    return requireActive(
        finish(
            mirror.is(MirrorRole.STANDBY)
                ? takeOver(mirror)
                : apply(mirror, now -> now.in(MirrorRules.resume(now.site()), site.now()))));
  }

  private Mirror takeOver(Mirror seen) {
    long deadline = System.nanoTime() + FINAL_POINT_TIMEOUT.toNanos();
    Mirror mirror = refreshOrRefuse(seen);
    while (mirror.is(MirrorRole.STANDBY)) {
      SiteRole other = requireDemotedPeer(mirror);
      if (mirror.transfer() == null
          && mirror.appliedPoint().equals(other.finalPoint())
          && mirror
              .newestPoint()
              .filter(point -> point.name().equals(other.finalPoint()))
              .isPresent()
          && site.isIntact(mirror, mirror.newestPoint().orElseThrow())) {
        mirror = records.edit(mirror, draft -> draft.requestedPoint = other.finalPoint());
        Messages.HandOver request =
            new Messages.HandOver(mirror.id(), other.epoch(), other.finalPoint());
        Messages.State answer = pairs.link(mirror.pair()).call(LinkCall.HAND_OVER, request);
        mirror = peer.apply(mirror, answer.of(mirror.id()).orElse(null));
      } else {
        mirror = awaitNewPoint(mirror, deadline);
      }
      if (mirror.is(MirrorRole.STANDBY) && System.nanoTime() - deadline > 0) {
        throw new MirrorException(
            MirrorException.Reason.CATCHING_UP,
            "this site is still copying the final point of mirror '%s'; repeat"
                .formatted(mirror.name()));
      }
    }
    return mirror;
  }

  private Mirror refreshOrRefuse(Mirror mirror) {
    try {
      return peer.refresh(mirror);
    } catch (MirrorException e) {
      throw new MirrorException(
          MirrorException.Reason.REFUSED,
          "%s; if that site is lost, 'sandrift mirror promote %s --force' opens the last recovery point"
              .formatted(e.getMessage(), mirror.name()),
          e);
    }
  }

  private static SiteRole requireDemotedPeer(Mirror mirror) {
    MirrorReport report = mirror.peer();
    if (report == null
        || report.site().is(MirrorRole.STANDBY)
        || report.site().epoch() != mirror.site().epoch()) {
      throw MirrorException.refused(
          "site '%s' can't hand mirror '%s' over; see 'sandrift mirror status', or open the last recovery point with --force",
          mirror.pair(), mirror.name());
    }
    if (!report.site().is(MirrorRole.DEMOTED)) {
      throw MirrorException.refused(
          "site '%s' is %s; run 'sandrift mirror demote %s' there first",
          mirror.pair(), report.site().role(), mirror.name());
    }
    return report.site();
  }

  /** Asks the mirror's leader for a round, and waits for its end. */
  private Mirror awaitNewPoint(Mirror before, long deadline) {
    Mirror asked =
        records.change(
            before,
            now ->
                now.change(
                    draft -> {
                      draft.syncRequests++;
                      draft.health = now.health().succeeded();
                    }));
    Mirror mirror = asked;
    while (mirror.generation() == before.generation()
        && Objects.equals(mirror.syncedAt(), asked.syncedAt())
        && System.nanoTime() - deadline < 0) {
      if (mirror.health().needsAction()) {
        throw MirrorException.refused(
            "the final point can't be copied: %s", mirror.health().failure());
      }
      LockSupport.parkNanos(FINAL_POINT_PAUSE.toNanos());
      mirror = records.read(asked.id()).orElseThrow(() -> MirrorException.superseded(asked.name()));
    }
    return refreshOrRefuse(records.current(mirror));
  }

  /**
   * Makes this site active, whatever the other does. A standby opens a recovery point.
   *
   * @param point empty for {@link PromotionRules#usualPoint}
   * @param acceptsLoss whether that point may be marked as damaged
   */
  public Mirror force(String name, String point, boolean acceptsLoss) {
    Mirror seen = records.named(name);
    if (!point.isEmpty() && !seen.is(MirrorRole.STANDBY) && !point.equals(seen.newestPointName())) {
      throw MirrorException.refused(
          "mirror '%s' is %s here, and only a standby opens a chosen point; stop the hosts, and return each volume to it with 'sandrift snapshot rollback VOLUME:POINT'",
          name, seen.site().role());
    }
    boolean isLinkDown = !pairs.cached(seen.pair()).map(Pair::failure).orElse("").isEmpty();
    // A demoted site stays as it is: it would become a standby by asking.
    Mirror mirror =
        isLinkDown || seen.is(MirrorRole.DEMOTED) ? seen : peer.tryRefresh(seen).orElse(seen);
    return requireActive(finish(force(mirror, point, acceptsLoss)));
  }

  /** Returns the record in the role opening, or active. */
  private Mirror force(Mirror mirror, String point, boolean acceptsLoss) {
    return apply(
        mirror,
        found -> {
          Mirror now =
              found.is(MirrorRole.STANDBY) ? opening.choosing(found, point, acceptsLoss) : found;
          MirrorReport report = now.peer();
          SiteRole next = MirrorRules.force(now.site(), report == null ? 0 : report.site().epoch());
          // The last report would show a split brain with a site that is gone.
          return now.is(next.role())
              ? now.in(next, site.now())
              : now.in(next, site.now()).change(draft -> draft.peer = null);
        });
  }

  /** Answers the other site's request for the active role. */
  Messages.State handOver(Pair pair, Messages.HandOver request) {
    Mirror seen = records.ofPair(pair.name(), request.mirror());
    Mirror after =
        records.change(
            seen,
            now ->
                now.in(
                    MirrorRules.handOver(now.site(), request.epoch(), request.point()),
                    site.now()));
    logChange(seen, after);
    return new Messages.State(
        List.of(after.report(new ReadinessCheck(site, records, pair.localName()).of(after))));
  }

  /** Does the work of a mirror that is closing or opening, and returns its record afterwards. */
  Mirror finish(Mirror mirror) {
    try {
      Mirror after =
          mirror.is(MirrorRole.CLOSING)
              ? close(mirror)
              : mirror.is(MirrorRole.OPENING) ? open(mirror) : mirror;
      logChange(mirror, after);
      return after;
    } catch (MirrorException e) {
      Mirror now = records.current(mirror);
      if (e.reason() == MirrorException.Reason.SUPERSEDED
          && now.generation() != mirror.generation()) {
        return now;
      }
      throw e;
    }
  }

  private Mirror close(Mirror mirror) {
    site.catchUp();
    site.findAll(mirror.volumes()).forEach(site.standbys()::fence);
    return new SourceVolumes(site, records).takePoint(mirror);
  }

  private Mirror open(Mirror seen) {
    Mirror mirror = opening.complete(seen);
    Mirror opened =
        records.change(
            mirror,
            now ->
                new SourceVolumes(site, records)
                    .withForeignVolumes(now.requireGenerationOf(mirror))
                    .in(MirrorRules.opened(now.site()), site.now()));
    site.standbys().announceOpening();
    return opened;
  }

  /**
   * Opens the volumes and ends the mirror at once, so that the other site never sees it active.
   *
   * @param beforeDeletion runs once the volumes are complete, and returns the new record
   */
  void openAndDelete(Mirror seen, UnaryOperator<Mirror> beforeDeletion) {
    String point =
        PromotionRules.usualPoint(seen, new KeptSnapshots(site).contents(seen)).isPresent()
            ? ""
            : seen.newestPointName();
    Mirror forced = force(seen, point, true);
    try {
      records.delete(beforeDeletion.apply(opening.complete(forced)));
    } catch (MirrorException e) {
      // The mirror's leader finishes an opening that takes long, and may have come first.
      Mirror now = records.current(forced);
      if (!now.is(MirrorRole.ACTIVE) || now.site().epoch() != forced.site().epoch()) {
        throw e;
      }
      records.delete(beforeDeletion.apply(now));
    }
    site.standbys().announceOpening();
  }

  private static Mirror requireActive(Mirror mirror) {
    if (!mirror.is(MirrorRole.ACTIVE)) {
      throw MirrorException.superseded(mirror.name());
    }
    return mirror;
  }

  private Mirror apply(Mirror seen, UnaryOperator<Mirror> rule) {
    // After a lost answer, the transaction is repeated on its own result.
    Predicate<Mirror> isDone =
        now ->
            now.generation() == seen.generation() + 1 && now.site().equals(rule.apply(seen).site());
    Mirror after =
        records.change(
            seen, now -> isDone.test(now) ? now : rule.apply(now.requireGenerationOf(seen)));
    logChange(seen, after);
    return after;
  }

  static void logChange(Mirror before, Mirror after) {
    if (!before.is(after.site().role()) || before.site().epoch() != after.site().epoch()) {
      log.info(
          "Mirror '{}' is {} here, in epoch {}",
          after.name(),
          after.site().role(),
          after.site().epoch());
    }
  }
}
