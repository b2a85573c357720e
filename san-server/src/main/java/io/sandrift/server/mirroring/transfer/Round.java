package io.sandrift.server.mirroring.transfer;

import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.LinkClient;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Offer;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.DepartedVolumes;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.StandbyGuard;
import io.sandrift.server.mirroring.state.KeptPoint;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.server.mirroring.state.Position;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.server.mirroring.state.Transfer;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings a standby to the other site's next recovery point: it chooses the work, has a {@link
 * TransferAttempt} do it, and records the result. Safe for all threads; blocks.
 */
public final class Round {

  /** How a run has ended. */
  public enum Outcome {
    /** The standby has every write from before the run. */
    CURRENT,

    /** It should run again at once: the transfer has yielded its thread, or its point was old. */
    UNFINISHED
  }

  /** Each is the last point before the source went back in time. */
  private static final int MAX_HELD_POINTS = 8;

  private final Site site;
  private final MirrorRecords records;
  private final Fetcher fetcher;
  private final StandbyGuard guard;
  private final StandbyProvisioner provisioner;

  public Round(Site site, MirrorRecords records, Pairs pairs, Fetcher fetcher) {
    this.site = site;
    this.records = records;
    this.fetcher = fetcher;
    this.guard = new StandbyGuard(site, records);
    this.provisioner = new StandbyProvisioner(site, records, pairs);
  }

  /**
   * @param seen the current record of a standby
   * @param shouldYield whether a long transfer should save its position, and return
   */
  public Outcome run(Mirror seen, BooleanSupplier shouldYield) {
    Mirror mirror = guard.saveUsersData(seen);
    Instant askedAt = site.now();
    Offer offer = ask(mirror, false);
    site.catchUp();
    provisioner.applyTraits(mirror, offer);
    if (isAlreadyHere(mirror, offer)) {
      RecoveryPoint same = mirror.newestPoint().orElseThrow();
      return complete(
          mirror,
          now -> now.transfer() == null && now.points().equals(mirror.points()),
          offer,
          same,
          offer.isCurrent() ? askedAt : mirror.syncedAt());
    }
    return copy(
        mirror, wouldReuseName(mirror, offer) ? ask(mirror, true) : offer, askedAt, shouldYield);
  }

  /** Step 1, which changes nothing at this site. */
  public Offer ask(Mirror mirror, boolean needsNew) {
    Transfer begun = mirror.transfer();
    LinkClient link = fetcher.link(mirror);
    Offer offer =
        link.call(
            LinkCall.POINT,
            new Messages.PointRequest(
                mirror.id(),
                mirror.site().epoch(),
                mirror.points().stream().map(RecoveryPoint::name).toList(),
                begun == null ? "" : begun.point(),
                needsNew));
    if (!Names.mirrorOfPoint(offer.point()).equals(Optional.of(mirror.id()))
        || (!offer.base().isEmpty() && mirror.point(offer.base()).isEmpty())) {
      throw link.malformed("it names a point that isn't of this mirror");
    }
    return offer;
  }

  private boolean isAlreadyHere(Mirror mirror, Offer offer) {
    return mirror.transfer() == null
        && mirror
            .newestPoint()
            .filter(point -> point.name().equals(offer.point()))
            .filter(
                point -> point.keys().equals(offer.parts().stream().map(Offer.Part::key).toList()))
            .filter(point -> site.isIntact(mirror, point))
            .isPresent();
  }

  /** A snapshot of the point's name exists here, and isn't the end of a transfer that continues. */
  private boolean wouldReuseName(Mirror mirror, Offer offer) {
    Transfer begun = mirror.transfer();
    return (begun == null || !begun.matches(plan(mirror, offer, null)))
        && (mirror.point(offer.point()).isPresent()
            || site.findAll(mirror.allVolumes().toList()).stream()
                .anyMatch(
                    volume ->
                        site.cache()
                            .lineage(volume.lineage())
                            .snapshot(volume.id(), offer.point())
                            .isPresent()));
  }

  private Transfer plan(Mirror mirror, Offer offer, @Nullable Instant asOf) {
    Optional<RecoveryPoint> base = mirror.point(offer.base());
    List<Transfer.Part> parts = new ArrayList<>();
    for (Offer.Part part : offer.parts()) {
      VolumeId key = part.key();
      boolean hasBase =
          part.hasBase() && base.filter(point -> site.isIntact(mirror, point, key)).isPresent();
      Optional<Volume> volume = mirror.volume(key).flatMap(member -> site.find(member.id()));
      parts.add(
          new Transfer.Part(
              key,
              volume.map(Volume::id).orElse(key),
              part.sizeBytes(),
              !hasBase,
              volume.map(site::losses).orElse(0L)));
    }
    return new Transfer(offer.point(), offer.base(), parts, asOf, 0, false, Position.START);
  }

  private Outcome copy(Mirror seen, Offer offer, Instant askedAt, BooleanSupplier shouldYield) {
    if (Arrivals.isRewound(seen, offer)
        && seen.kept().stream().filter(KeptPoint::isHeld).count() >= MAX_HELD_POINTS) {
      throw MirrorException.refused(
          "the source has gone back in time again, and the standby holds %d points already; at the standby, run 'sandrift mirror release %s'",
          MAX_HELD_POINTS, seen.name());
    }
    Mirror mirror = provisioner.provide(seen, offer);
    if (wouldReuseName(mirror, offer)) {
      throw MirrorException.superseded(mirror.name());
    }
    // A point that waited at the other site is only known to be newer than the base.
    Instant asOf = offer.isCurrent() ? askedAt : offer.base().isEmpty() ? null : mirror.syncedAt();
    Transfer planned = plan(mirror, offer, asOf);
    Transfer begun = mirror.transfer();
    Transfer transfer = begun != null && begun.matches(planned) ? begun : planned;
    TransferAttempt attempt = new TransferAttempt(site, records, fetcher, mirror, transfer);
    if (!attempt.run(shouldYield)) {
      return Outcome.UNFINISHED;
    }
    List<RecoveryPoint.Part> parts =
        transfer.parts().stream()
            .map(part -> new RecoveryPoint.Part(part.key(), part.losses()))
            .toList();
    RecoveryPoint point = new RecoveryPoint(offer.point(), askedAt, parts);
    return complete(
        mirror, attempt::isWriterOf, offer, point, offer.isCurrent() ? askedAt : transfer.asOf());
  }

  /**
   * @param asOf the point has every write from before this time; null if that isn't known
   */
  private Outcome complete(
      Mirror mirror,
      Predicate<Mirror> isStillOurs,
      Offer offer,
      RecoveryPoint point,
      @Nullable Instant asOf) {
    RecoveryPoint dated = point.currentAt(asOf == null ? Names.timeOfPoint(point.name()) : asOf);
    site.catchUp();
    Mirror done =
        records.change(
            mirror,
            now -> {
              if (!isStillOurs.test(now.requireGenerationOf(mirror))) {
                throw MirrorException.superseded(now.name());
              }
              Mirror next = new Arrivals(site).of(now, offer, dated).applyTo(now);
              MirrorReport peer = now.peer();
              return next.change(
                  draft -> {
                    if (asOf == null) {
                      draft.syncedAt = null;
                    }
                    if (peer != null && offer.isCurrent()) {
                      // The next poll would say the same.
                      draft.peer = peer.withOutline(next.receivedOutline());
                    }
                  });
            });
    DepartedVolumes departed = new DepartedVolumes(site, records);
    departed.unlabel(done);
    provisioner.applyProperties(done, offer);
    departed.removeExpired(
        records.edit(
            done,
            draft -> {
              if (draft.points.equals(done.points())) {
                draft.appliedPoint = point.name();
                draft.syncedAt = asOf;
                draft.health = draft.health.succeeded();
              }
            }));
    return offer.isCurrent() ? Outcome.CURRENT : Outcome.UNFINISHED;
  }
}
