package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.backup.transfer.RequestWindow;
import io.sandrift.volume.backup.transfer.TransferControl;
import io.sandrift.volume.backup.transfer.Verification;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the target really has the pieces of a backup that was just uploaded, including those
 * that it shares with earlier backups, and uploads lost or damaged ones again. Used by one thread;
 * blocks.
 */
record UploadCheck(
    Repository repository, PieceDevice snapshot, TransferControl supervisor, Executor threads) {

  /**
   * Reads a tree's index pages, looks for each of its pieces, and sends the missing ones again.
   * That also repairs the earlier backups that share them.
   *
   * @param isListed the pieces that a list of the target has shown, and that need no request
   * @param lockedUntil until when the earlier backups are locked; the epoch if they aren't
   * @return whether any piece was missing
   * @throws BackupDamageException if the tree can't be completed, and must be built anew
   */
  boolean complete(@Nullable ObjectId top, Predicate<ObjectId> isListed, Instant lockedUntil) {
    BitSet missing = missing(top, (piece, object) -> !isListed.test(object));
    if (missing.isEmpty()) {
      return false;
    }
    LongPredicate wasMissing = piece -> missing.get(Math.toIntExact(piece));
    resend(top, wasMissing, lockedUntil);
    if (!missing(top, (piece, object) -> wasMissing.test(piece)).isEmpty()) {
      throw BackupException.conflict(
          "the target loses pieces that it has just stored; check its disks or its share");
    }
    return true;
  }

  private BitSet missing(@Nullable ObjectId top, BiPredicate<Long, ObjectId> among) {
    BitSet missing = new BitSet();
    try (RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      TreeWalk.differences(
          repository,
          top,
          null,
          0,
          (piece, object) -> {
            if (object != null && among.test(piece, object)) {
              window.submit(
                  () -> isMissing(object), isLost -> missing.set(Math.toIntExact(piece), isLost));
            }
          });
      window.drain();
    }
    return missing;
  }

  /** In an immutable bucket, a piece that seems deleted may still have a readable version. */
  private boolean isMissing(ObjectId piece) {
    try {
      if (!repository.has(piece)) {
        repository.readPiece(piece);
      }
      return false;
    } catch (BackupDamageException e) {
      return true;
    }
  }

  /** Reads a whole backup, and sends its damaged pieces again under their names. */
  void repair(BackupRoot backup) {
    Instant lockedUntil = repository.lockedUntil(backup.name());
    List<BackupName> only = List.of(backup.name());
    PieceRanges damaged =
        new Verification(repository, supervisor, threads)
            .run(only, () -> only, read -> {})
            .getOrDefault(backup.name(), PieceRanges.NONE);
    try {
      resend(damaged.hasAny() ? backup.top() : null, damaged::contains, lockedUntil);
    } catch (BackupDamageException e) {
      throw BackupException.conflict(
          "the backup uses an object that the target has lost; repeat it (" + e.getMessage() + ")");
    }
  }

  private void resend(@Nullable ObjectId top, LongPredicate pieces, Instant lockedUntil) {
    try (RequestWindow window = new RequestWindow(threads)) {
      TreeWalk.differences(
          repository,
          top,
          null,
          0,
          (piece, object) -> {
            if (object != null && pieces.test(piece)) {
              supervisor.throttle();
              window.submit(() -> send(snapshot.read(piece), object, lockedUntil));
            }
          });
      window.drain();
    }
  }

  private void send(byte[] content, ObjectId object, Instant lockedUntil) {
    if (!repository.hash(content).equals(object.hash())) {
      throw new BackupDamageException(object.name(), "is lost, and the volume has other data");
    }
    supervisor.written(repository.write(object, content));
    if (lockedUntil.isAfter(Instant.EPOCH)) {
      repository.lockSent(object, lockedUntil);
    }
  }
}
