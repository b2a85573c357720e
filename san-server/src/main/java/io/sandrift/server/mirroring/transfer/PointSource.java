package io.sandrift.server.mirroring.transfer;

import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Offer;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pieces;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.SourceVolumes;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.PointRules;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Answers a standby's requests for recovery points and their data, at the site that is active or
 * demoted. Any server answers any request. Safe for all threads; blocks.
 */
public final class PointSource implements AutoCloseable {

  private static final Duration IDLE_CHECK_PAUSE = Duration.ofSeconds(2);

  private final Site site;
  private final MirrorRecords records;
  private final SourceVolumes volumes;
  private final SnapshotReaders readers;
  private final Worker cleaner;
  private final OnDemandTask idleChecks;

  public PointSource(Site site, MirrorRecords records) {
    this.site = site;
    this.records = records;
    this.volumes = new SourceVolumes(site, records);
    this.readers = new SnapshotReaders();
    this.cleaner = new Worker("mirror-readers");
    this.idleChecks = cleaner.whileNeeded(IDLE_CHECK_PAUSE, this::closeIdleReaders);
  }

  private boolean closeIdleReaders() {
    readers.closeIdle();
    return !readers.isEmpty();
  }

  /** Step 1. It takes a point only if none is waiting, and something has changed. */
  public Offer offer(Pair pair, Messages.PointRequest request) {
    Mirror seen = records.ofPair(pair.name(), request.mirror());
    site.access().catchUp();
    if (!seen.site().offersPoints() || seen.site().epoch() != request.epoch()) {
      throw MirrorException.unavailable("mirror '%s' is changing its role", seen.name());
    }
    Mirror mirror =
        records.change(
            seen,
            now ->
                volumes
                    .withCurrentVolumes(now.requireGenerationOf(seen))
                    .change(
                        draft ->
                            draft.points = PointRules.fromBase(now.points(), request.points())));
    site.findAll(mirror.volumes()).forEach(this::requireUndamaged);
    Optional<Offer> existing =
        request.needsNew() ? Optional.empty() : existingOffer(mirror, request);
    if (existing.isPresent()) {
      return existing.get();
    }
    Mirror next = volumes.takePoint(dropUseless(mirror, request));
    site.catchUp();
    return offer(next, next.newestPoint().orElseThrow(), request, true);
  }

  private Optional<Offer> existingOffer(Mirror mirror, Messages.PointRequest request) {
    Instant now = site.now();
    Optional<RecoveryPoint> waiting =
        PointRules.waiting(mirror.points(), request.points(), request.beingCopied());
    RecoveryPoint point =
        waiting.or(mirror::newestPoint).filter(its -> site.isIntact(mirror, its)).orElse(null);
    if (point == null) {
      return Optional.empty();
    }
    boolean isCurrent =
        mirror.is(MirrorRole.DEMOTED)
            ? point.name().equals(mirror.site().finalPoint())
            : waiting.isEmpty() && isUnchanged(mirror, point);
    if (isCurrent) {
      records.edit(
          mirror,
          draft ->
              draft.points =
                  draft.points.stream()
                      .map(its -> its.name().equals(point.name()) ? its.currentAt(now) : its)
                      .toList());
    }
    return isCurrent || waiting.isPresent()
        ? Optional.of(offer(mirror, point, request, isCurrent))
        : Optional.empty();
  }

  private boolean isUnchanged(Mirror mirror, RecoveryPoint point) {
    return point.keys().equals(mirror.volumes().stream().map(MirroredVolume::key).toList())
        && site.findAll(mirror.volumes()).stream()
            .allMatch(
                volume ->
                    volume.sizeBytes() == snapshot(volume, point.name()).sizeBytes()
                        && site.standbys().isUnchanged(volume, point.name()));
  }

  /** Drops the points that the standby lacks and can no longer get. */
  private Mirror dropUseless(Mirror mirror, Messages.PointRequest request) {
    Set<String> useless =
        mirror.points().stream()
            .filter(
                point -> !request.points().contains(point.name()) && !site.isIntact(mirror, point))
            .map(RecoveryPoint::name)
            .collect(Collectors.toSet());
    return drop(mirror, useless);
  }

  private Mirror drop(Mirror mirror, Set<String> names) {
    return records.edit(
        mirror,
        draft ->
            draft.points =
                draft.points.stream().filter(point -> !names.contains(point.name())).toList());
  }

  private Offer offer(
      Mirror mirror, RecoveryPoint point, Messages.PointRequest request, boolean isCurrent) {
    Optional<RecoveryPoint> base = PointRules.base(mirror.points(), request.points());
    List<Offer.Part> parts = new ArrayList<>();
    for (VolumeId key : point.keys()) {
      Volume volume = site.require(mirror, key);
      SourceTraits traits = site.hosts().traitsOf(volume);
      parts.add(
          new Offer.Part(
              key,
              volume.name(),
              VolumeProperties.write(volume.spec())
                  .put("sizeBytes", snapshot(volume, point.name()).sizeBytes()),
              base.filter(its -> site.isIntact(mirror, its, key)).isPresent(),
              traits.access() != SourceTraits.Access.OPEN,
              traits.access(),
              traits.isMultipath(),
              traits.isProtected()));
    }
    return new Offer(
        point.name(),
        base.map(RecoveryPoint::name).orElse(""),
        isCurrent,
        PointRules.isAhead(mirror, request.points()),
        parts);
  }

  private void requireUndamaged(Volume volume) {
    volumes.requireComplete(volume);
    if (site.isDamaged(volume)) {
      throw MirrorException.refused(
          "volume '%1$s' may have lost data, so the standby keeps its last point; restore the volume, or run 'sandrift backup accept-loss %1$s'",
          volume.name());
    }
  }

  /** Step 2. */
  public ChangedRanges changes(Pair pair, Messages.ChangesRequest request) {
    Messages.Source source = request.source();
    Mirror mirror = records.ofPair(pair.name(), source.mirror());
    Volume volume = site.require(mirror, source.key());
    return site.snapshots()
        .changes(
            volume.lineage(),
            request.base().isEmpty() ? null : snapshot(volume, request.base()).number(),
            snapshot(volume, source.point()).number(),
            request.offset());
  }

  /** Step 3. */
  public byte[] data(Pair pair, Messages.DataRequest request) {
    List<Pieces.Piece> pieces = request.pieces();
    List<Optional<byte[]>> contents =
        readers.with(
            List.of(pair.name(), request.source()),
            () -> open(pair, request.source()),
            disk -> {
              if (pieces.stream()
                  .anyMatch(piece -> piece.offset() > disk.sizeBytes() - piece.length())) {
                throw MirrorException.invalid("the request reaches beyond the volume's end");
              }
              return disk.readAll(pieces);
            });
    idleChecks.wake();
    int unreadable = contents.indexOf(Optional.empty());
    if (unreadable >= 0) {
      throw abandon(pair, request.source(), pieces.get(unreadable));
    }
    return Pieces.encode(pieces, contents.stream().map(Optional::orElseThrow).toList());
  }

  private VolumeIo open(Pair pair, Messages.Source source) {
    Volume volume = site.require(records.ofPair(pair.name(), source.mirror()), source.key());
    SnapshotPoint snapshot = snapshot(volume, source.point());
    // Few names, since a crash leaves a record of each; the hash keeps those of points apart.
    String login = "mirror/" + site.self() + "/" + Math.floorMod(source.point().hashCode(), 64);
    return new VolumeIo(
        site.disks().open(volume, snapshot, login), volume, MirrorException::refusedIo);
  }

  /** A host may overwrite the damaged block, but no write changes a snapshot. */
  private MirrorException abandon(Pair pair, Messages.Source source, Pieces.Piece piece) {
    Mirror mirror = records.ofPair(pair.name(), source.mirror());
    if (mirror.site().offersPoints()) {
      drop(mirror, Set.of(source.point()));
    }
    return MirrorException.refused(
        "volume '%s' can't be read between bytes %d and %d; overwrite or restore that range, and see 'sandrift cluster status'",
        site.require(mirror, source.key()).name(), piece.offset(), piece.offset() + piece.length());
  }

  /**
   * Step 4. A snapshot that was deleted, or lost data, while it was read may have given wrong data.
   */
  public boolean isIntact(Pair pair, Messages.CheckRequest request) {
    Mirror mirror = records.ofPair(pair.name(), request.mirror());
    Optional<RecoveryPoint> base = mirror.point(request.base());
    return mirror.point(request.point()).filter(point -> site.isIntact(mirror, point)).isPresent()
        && request.incremental().stream()
            .allMatch(key -> base.filter(its -> site.isIntact(mirror, its, key)).isPresent());
  }

  private SnapshotPoint snapshot(Volume volume, String point) {
    return site.snapshot(volume, point)
        .orElseThrow(
            () ->
                MirrorException.unavailable(
                    "a recovery point of volume '%s' has just been deleted", volume.name()));
  }

  @Override
  public void close() {
    cleaner.close();
    readers.close();
  }
}
