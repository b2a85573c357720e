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
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the target really has the pieces of a backup that was just uploaded, and uploads
 * damaged ones again. Used by one thread; blocks.
 */
record UploadCheck(Repository repository, TransferControl supervisor, Executor threads) {

  /**
   * Looks for each object that the base lacks. Another share may have been mounted for a moment, or
   * the share may have lost acknowledged writes.
   *
   * @param forget makes the job send everything again that the target lacks
   */
  void requirePresent(@Nullable ObjectId top, @Nullable BackupRoot base, Runnable forget) {
    try (RequestWindow window = new RequestWindow(threads)) {
      TreeWalk.differences(
          repository,
          top,
          base == null ? null : base.top(),
          0,
          (piece, object) -> {
            if (object != null) {
              window.submit(
                  () -> {
                    if (!repository.has(object)) {
                      throw new RetryJobException(
                          "the backup begins again, because the target has lost " + object.name());
                    }
                  });
            }
          });
      window.drain();
    } catch (BackupDamageException | RetryJobException e) {
      forget.run();
      throw new RetryJobException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Reads a whole backup, and sends its damaged pieces again under their names. */
  void repair(BackupRoot backup, PieceDevice snapshot) {
    Instant lockedUntil = repository.lockedUntil(backup.name());
    List<BackupName> only = List.of(backup.name());
    PieceRanges damaged =
        new Verification(repository, supervisor, threads)
            .run(only, () -> only, read -> {})
            .getOrDefault(backup.name(), PieceRanges.NONE);
    try (RequestWindow window = new RequestWindow(threads)) {
      TreeWalk.differences(
          repository,
          damaged.hasAny() ? backup.top() : null,
          null,
          0,
          (piece, object) -> {
            if (object != null && damaged.contains(piece)) {
              supervisor.throttle();
              window.submit(
                  () -> {
                    byte[] content = snapshot.read(piece);
                    if (!repository.hash(content).equals(object.hash())) {
                      throw BackupException.conflict(
                          "a piece that the target has lost differs in the volume; repeat the backup");
                    }
                    supervisor.written(repository.write(object, content));
                    if (lockedUntil.isAfter(Instant.EPOCH)) {
                      repository.lockSent(object, lockedUntil);
                    }
                  });
            }
          });
      window.drain();
    } catch (BackupDamageException e) {
      throw BackupException.conflict(
          "the backup used an index page that the target has lost; repeat it ("
              + e.getMessage()
              + ")");
    }
  }
}
