package io.sandrift.server.mirroring.transfer;

import io.sandrift.load.membership.ServerId;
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

/**
 * One server's attempt to finish a {@link Transfer}: steps 2 to 5 of a round. Used once; blocks.
 *
 * <p>A server that hangs and then resumes must never write to a volume that another has completed
 * or opened. So an attempt first saves its number in the record, and fences the attempts before it.
 * After each login, it writes only if the record still has its number. A promotion changes the
 * record, and then fences.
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
    boolean isComplete;
    try (RangeDisk disk = new RangeDisk(site.standbys().openForWriting(volume), volume);
        RequestWindow window = fetcher.window(mirror)) {
      // The login has written to ZooKeeper, so this reads nothing older than the login.
      isWriter.checks();
      Batches batches =
          new Batches(
              fetcher.batchBytes(mirror),
              part.sizeBytes(),
              batch -> {
                fetcher.awaitRate(mirror);
                window.submit(
                    () -> apply(source, batch, disk), done -> advance(index, done, volume, disk));
                return !shouldYield.getAsBoolean();
              });
      isComplete =
          part.isCompared()
              ? batches.ofComparison(
                  theirs,
                  offset -> site.snapshots().changesUntilNow(null, volume, offset),
                  disk.sizeBytes(),
                  position.offset())
              : batches.ofChanges(theirs, position.offset());
      window.drain();
      disk.flush();
    }
    if (isComplete) {
      position = position.advanced(index + 1, 0, 0, 0, sizes);
    }
    if (!isComplete || isCheckpointDue() || position.volume() == sizes.size()) {
      save();
    }
    return isComplete;
  }

  private Batches.Batch apply(Messages.Source source, Batches.Batch batch, RangeDisk disk) {
    disk.write(fetcher.fetch(mirror, source, batch, disk));
    batch.zeroed().forEach(range -> disk.zero(range.offset(), range.length()));
    return batch;
  }

  private void advance(int index, Batches.Batch done, Volume volume, RangeDisk disk) {
    position = position.advanced(index, done.end(), done.shownEnd(), done.bytes(), sizes);
    if (isCheckpointDue()) {
      disk.flush();
      save();
      requireSpace(volume);
    }
  }

  private boolean isCheckpointDue() {
    return System.nanoTime() - savedAtNanos > CHECKPOINT_INTERVAL.toNanos();
  }

  private void save() {
    records.change(
        mirror,
        now -> {
          if (!isWriterOf(now)) {
            throw MirrorException.superseded(now.name());
          }
          return now.change(
              draft -> {
                draft.transfer = transfer.at(position);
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
