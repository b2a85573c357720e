package io.sandrift.server.mirroring.transfer;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.FencedCopy;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.site.KeptSnapshots;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.KeepRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.Position;
import io.sandrift.server.mirroring.state.Transfer;
import io.sandrift.volume.backup.transfer.RequestWindow;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.space.Fullness;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One server's attempt to finish a {@link Transfer}: steps 2 to 5 of a round. Used once; blocks.
 *
 * <p>It claims the record with a random number, fences the attempts before it, and then writes each
 * volume as a {@link FencedCopy}.
 */
final class TransferAttempt {

  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(3);

  private final Site site;
  private final MirrorRecords records;
  private final Fetcher fetcher;
  private final Mirror mirror;
  private final Transfer transfer;
  private final List<Long> sizes;
  private final Precondition isWriter;
  private Position position;
  private long savedAtNanos;

  /**
   * @param mirror the current record, which has a volume for each part
   */
  TransferAttempt(
      Site site, MirrorRecords records, Fetcher fetcher, Mirror mirror, Transfer transfer) {
    this.site = site;
    this.records = records;
    this.fetcher = fetcher;
    this.mirror = mirror;
    this.transfer = transfer.claimedBy(ThreadLocalRandom.current().nextLong());
    this.sizes = transfer.parts().stream().map(Transfer.Part::sizeBytes).toList();
    this.isWriter = records.whileTrue(mirror, this::isWriterOf);
    this.position = transfer.position();
    this.savedAtNanos = System.nanoTime();
  }

  boolean isWriterOf(Mirror record) {
    Transfer stored = record.transfer();
    return record.generation() == mirror.generation()
        && stored != null
        && stored.writer() == transfer.writer();
  }

  /** Returns true once the point's snapshots exist here, and false if it has yielded. */
  boolean run(BooleanSupplier shouldYield) {
    volumes().forEach(this::requireSpace);
    claim();
    if (!transfer.isPrepared()) {
      returnToBase();
    }
    while (position.volume() < sizes.size()) {
      if (!copy(position.volume(), shouldYield)) {
        return false;
      }
    }
    requireSourceIntact();
    takePoint();
    return true;
  }

  private List<Volume> volumes() {
    return transfer.parts().stream().map(part -> site.require(mirror, part.key())).toList();
  }

  /** The plan holds only for the record from which it was made. */
  private void claim() {
    records.change(
        mirror,
        now -> {
          boolean isAsPlanned =
              now.points().equals(mirror.points())
                  && Objects.equals(now.transfer(), mirror.transfer())
                  && now.allVolumes().toList().equals(mirror.allVolumes().toList())
                  && now.allVolumes().allMatch(volume -> volume.saveAs().isEmpty());
          if (!isWriterOf(now.requireGenerationOf(mirror)) && !isAsPlanned) {
            throw MirrorException.superseded(now.name());
          }
          return now.change(draft -> draft.transfer = transfer);
        });
    if (mirror.transfer() != null) {
      site.findAll(mirror.allVolumes().toList()).forEach(site.standbys()::fence);
    }
  }

  /** Removes a half-copied point, and the writes of hosts that have diverged. */
  private void returnToBase() {
    for (Transfer.Part part : transfer.parts()) {
      if (!part.isCompared()) {
        site.standbys().discardSince(site.require(mirror, part.key()), transfer.base(), isWriter);
      }
    }
  }

  private boolean copy(int index, BooleanSupplier shouldYield) {
    Transfer.Part part = transfer.parts().get(index);
    Volume volume = site.require(mirror, part.key());
    Messages.Source source = new Messages.Source(mirror.id(), transfer.point(), part.key());
    Batches.Pages theirs =
        fetcher.pages(mirror, source, part.isCompared() ? "" : transfer.base(), part.sizeBytes());
    position =
        site.standbys()
            .copyInto(volume, new VolumeClaim(index), MirrorException::refusedIo)
            .run(
                (disk, checkpoint) -> {
                  try (RequestWindow window = fetcher.window(mirror)) {
                    Batches batches =
                        new Batches(
                            fetcher.batchBytes(mirror),
                            part.sizeBytes(),
                            batch -> {
                              fetcher.awaitRate(mirror);
                              window.submit(
                                  () -> apply(source, batch, disk),
                                  done -> advance(index, done, volume, checkpoint));
                              return !shouldYield.getAsBoolean();
                            });
                    boolean isComplete =
                        part.isCompared()
                            ? batches.ofComparison(
                                theirs,
                                offset -> site.snapshots().changesUntilNow(null, volume, offset),
                                disk.sizeBytes(),
                                position.offset())
                            : batches.ofChanges(theirs, position.offset());
                    window.drain();
                    return isComplete ? position.advanced(index + 1, 0, 0, 0, sizes) : position;
                  }
                });
    return position.volume() > index;
  }

  /** This attempt's claim, while it copies one volume. */
  private final class VolumeClaim implements FencedCopy.Claim<Position> {
    private final int index;

    VolumeClaim(int index) {
      this.index = index;
    }

    @Override
    public void confirm() {
      isWriter.checks();
    }

    /** Many small volumes are quickly copied again, so the end of each needs no write. */
    @Override
    public void save(Position reached) {
      boolean isBetweenVolumes = reached.volume() > index && reached.volume() < sizes.size();
      if (!isBetweenVolumes || isCheckpointDue()) {
        store(reached);
      }
    }
  }

  private Batches.Batch apply(Messages.Source source, Batches.Batch batch, VolumeIo disk) {
    disk.writeSparse(fetcher.fetch(mirror, source, batch, disk));
    batch.zeroed().forEach(range -> disk.zero(range.offset(), range.length()));
    return batch;
  }

  private void advance(
      int index, Batches.Batch done, Volume volume, Consumer<Position> checkpoint) {
    position = position.advanced(index, done.end(), done.shownEnd(), done.bytes(), sizes);
    if (isCheckpointDue()) {
      checkpoint.accept(position);
      requireSpace(volume);
    }
  }

  private boolean isCheckpointDue() {
    return System.nanoTime() - savedAtNanos > CHECKPOINT_INTERVAL.toNanos();
  }

  private void store(Position reached) {
    records.change(
        mirror,
        now -> {
          if (!isWriterOf(now)) {
            throw MirrorException.superseded(now.name());
          }
          return now.change(
              draft -> {
                draft.transfer = transfer.at(reached);
                draft.health = now.health().succeeded();
              });
        });
    savedAtNanos = System.nanoTime();
  }

  private void requireSpace(Volume volume) {
    Optional<ServerId> full = site.serverAbove(Fullness.Level.SCARCE, volume);
    if (full.isPresent()) {
      throw MirrorException.refused(
          "the standby's server %s is over %d %% full, so volume '%s' isn't copied; add space there, or delete something%s",
          full.get(),
          Fullness.Level.SCARCE.percent(),
          volume.name(),
          KeepRules.oldestSpare(mirror, new KeptSnapshots(site).contents(mirror)).isEmpty()
              ? ""
              : ". If the source's data are sound, its oldest recovery point can go: at the standby, run 'sandrift mirror prune "
                  + mirror.name()
                  + "'");
    }
  }

  /** Step 4. */
  private void requireSourceIntact() {
    List<VolumeId> incremental =
        transfer.parts().stream()
            .filter(part -> !part.isCompared())
            .map(Transfer.Part::key)
            .toList();
    Messages.CheckRequest request =
        new Messages.CheckRequest(mirror.id(), transfer.point(), transfer.base(), incremental);
    if (!fetcher.link(mirror).call(LinkCall.CHECK, request)) {
      throw MirrorException.unavailable(
          "a recovery point was deleted or damaged at site '%s' while it was copied; the next one replaces it",
          mirror.pair());
    }
  }

  /**
   * Step 5. An attempt that died in it may have left some of the snapshots, or all. Nothing has
   * written to the volumes since.
   */
  private void takePoint() {
    site.catchUp();
    List<Volume> volumes =
        volumes().stream()
            .filter(volume -> site.snapshot(volume, transfer.point()).isEmpty())
            .toList();
    if (!volumes.isEmpty()) {
      for (Volume volume : volumes.stream().filter(site::isDamaged).toList()) {
        // It was compared, since a damaged volume has no trusted base.
        site.snapshots().lineages().clearDamageIf(isWriter, volume);
      }
      site.snapshots().takeIf(isWriter, volumes, transfer.point(), Holds.MIRROR, volume -> {});
      site.catchUp();
    }
    for (Transfer.Part part : transfer.parts()) {
      Volume volume = site.require(mirror, part.key());
      if (part.losses() != site.losses(volume)) {
        throw MirrorException.unavailable(
            "standby volume '%s' may have lost data, so all of it is compared", volume.name());
      }
    }
  }
}
