package io.sandrift.server.mirroring.transfer;

import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Pieces;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.KeepRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.Position;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.server.mirroring.state.Verification;
import io.sandrift.volume.backup.transfer.RequestWindow;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a standby's newest point with the other site's, a few seconds at a time. A volume that
 * differs loses its base, so that the next round repairs it; the point that differed is kept. Safe
 * for all threads; blocks.
 */
public record Verifier(Site site, MirrorRecords records, Fetcher fetcher) {

  private static final Logger log = LoggerFactory.getLogger(Verifier.class);
  private static final Duration RUN_TIME = Duration.ofSeconds(3);

  /** What one run has found. Used by its thread. */
  private static final class Findings {
    Position position;
    long differingBytes;

    Findings(Position position) {
      this.position = position;
    }
  }

  /** A verification of the volumes that the mirror has now. */
  public static Verification begin(Mirror mirror) {
    return new Verification(
        mirror.volumes().stream().map(MirroredVolume::key).toList(), Position.START, 0);
  }

  /** Continues in one volume. The mirror has a point, and no transfer. */
  public void run(Mirror mirror, Verification verification) {
    RecoveryPoint point = mirror.newestPoint().orElseThrow();
    Findings findings = new Findings(verification.position());
    int index = findings.position.volume();
    if (index < verification.keys().size()) {
      List<Long> sizes = verification.keys().stream().map(key -> size(mirror, key)).toList();
      VolumeId key = verification.keys().get(index);
      if (point.part(key).isEmpty() || compare(mirror, point, key, sizes, findings)) {
        findings.position = findings.position.advanced(index + 1, 0, 0, 0, sizes);
      }
    }
    records.edit(
        mirror,
        draft -> {
          if (verification.equals(draft.verification)
              && draft.points.equals(mirror.points())
              && draft.transfer == null) {
            save(draft, verification, point, findings);
          }
        });
  }

  private long size(Mirror mirror, VolumeId key) {
    return mirror
        .volume(key)
        .flatMap(member -> site.find(member.id()))
        .map(Volume::sizeBytes)
        .orElse(0L);
  }

  private void save(
      Mirror.Draft draft, Verification before, RecoveryPoint point, Findings findings) {
    long differing = before.differingBytes() + findings.differingBytes;
    if (findings.differingBytes > 0) {
      draft.points =
          List.of(point.distrusting(before.keys().get(before.position().volume())::equals));
      draft.kept = KeepRules.keeping(draft.kept, point, site.now());
    }
    boolean isComplete = findings.position.volume() >= before.keys().size();
    draft.verification =
        isComplete ? null : new Verification(before.keys(), findings.position, differing);
    draft.health =
        isComplete
            ? draft.health.succeeded().verifiedAt(site.now(), differing)
            : draft.health.succeeded();
  }

  /** Returns whether it has reached the volume's end. */
  private boolean compare(
      Mirror mirror, RecoveryPoint point, VolumeId key, List<Long> sizes, Findings findings) {
    Volume volume = site.require(mirror, key);
    SnapshotPoint snapshot =
        site.snapshot(volume, point.name())
            .orElseThrow(() -> MirrorException.superseded(mirror.name()));
    SnapshotName name = new SnapshotName(volume.name(), point.name());
    Messages.Source source = new Messages.Source(mirror.id(), point.name(), key);
    long deadline = System.nanoTime() + RUN_TIME.toNanos();
    int index = findings.position.volume();
    boolean isComplete;
    try (VolumeIo disk =
            new VolumeIo(
                site.disks().open(volume, snapshot, "mirror-verification"),
                volume,
                MirrorException::refusedIo);
        RequestWindow window = fetcher.window(mirror)) {
      Predicate<Batches.Batch> consumer =
          batch -> {
            fetcher.awaitRate(mirror);
            window.submit(
                () -> differingBytes(mirror, source, batch, disk),
                differing -> {
                  findings.differingBytes += differing;
                  findings.position =
                      findings.position.advanced(
                          index, batch.end(), batch.shownEnd(), batch.bytes(), sizes);
                });
            return System.nanoTime() - deadline < 0;
          };
      // A standby is never smaller than its source, whose list ends where its snapshot does.
      long size = snapshot.sizeBytes();
      isComplete =
          new Batches(fetcher.batchBytes(mirror), size, consumer)
              .ofComparison(
                  fetcher.pages(mirror, source, "", size),
                  offset -> site.snapshots().changes(volume.lineage(), snapshot.number(), offset),
                  size,
                  findings.position.offset());
      window.drain();
    }
    if (!fetcher
        .link(mirror)
        .call(
            LinkCall.CHECK, new Messages.CheckRequest(mirror.id(), point.name(), "", List.of()))) {
      throw MirrorException.unavailable("the verification continues with the next recovery point");
    }
    if (findings.differingBytes > 0) {
      log.warn(
          "Snapshot {} differs from site '{}' in {}; the next round repairs the volume",
          name,
          mirror.pair(),
          new ByteSize(findings.differingBytes));
    }
    return isComplete;
  }

  /** A range that one site hasn't allocated must be zeros at the other. */
  private long differingBytes(
      Mirror mirror, Messages.Source source, Batches.Batch batch, VolumeIo disk) {
    long differing =
        fetcher.fetch(mirror, source, batch, disk).entrySet().stream()
            .filter(theirs -> !theirs.getKey().hash().isEmpty() || !isZero(theirs.getValue()))
            .mapToLong(theirs -> theirs.getKey().length())
            .sum();
    for (ChangedRanges.Range range : batch.zeroed()) {
      long end = range.offset() + range.length();
      for (long at = range.offset(); at < end; at += Pieces.MAX_BYTES) {
        Pieces.Piece piece = new Pieces.Piece(at, (int) Math.min(Pieces.MAX_BYTES, end - at), "");
        differing +=
            disk.readAll(List.of(piece)).get(0).filter(Verifier::isZero).isPresent()
                ? 0
                : piece.length();
      }
    }
    return differing;
  }

  private static boolean isZero(byte[] content) {
    return Pieces.isZero(content, 0, content.length);
  }
}
