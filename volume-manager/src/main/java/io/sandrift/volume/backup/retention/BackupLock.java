package io.sandrift.volume.backup.retention;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.DamageException;
import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.Root;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.Window;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Locks all that an immutable backup needs, before its root says so.
 *
 * <p>Each lock costs requests, and an unchanged piece belongs to every backup. So locks are set for
 * twice the period. With 30 days, the backups of days 0 to 30 are locked until day 60, and lock
 * only their new pieces. The first one after that locks all its pieces until day 90.
 */
final class BackupLock {

  private BackupLock() {}

  /**
   * Returns until when the tree is locked.
   *
   * @param base a backup whose objects are as it left them; null to lock the whole tree
   */
  static Instant lockTree(
      Repository repository,
      ImmutableStore store,
      @Nullable ObjectId top,
      @Nullable Root base,
      boolean isFirst,
      Instant now) {
    Instant least = now.plus(store.period());
    Instant most = least.plus(store.period()).plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    Instant ofBase = base == null ? Instant.EPOCH : repository.lockedUntil(base.name());
    // A later time may be forged, and no lock can be shortened.
    Root locked = ofBase.isBefore(least) || ofBase.isAfter(most) ? null : base;
    Instant until = locked == null ? most : ofBase;
    boolean areOld = locked == null && !isFirst;
    try (Worker threads = new Worker("backup-locks", Window.TASKS);
        Window window = new Window(threads, repository.roundTrip())) {
      TreeWalk.differences(
          repository,
          top,
          locked == null ? null : locked.top(),
          0,
          new TreeWalk.Visitor() {
            @Override
            public void piece(long piece, @Nullable ObjectId object) {
              if (object != null) {
                page(object);
              }
            }

            @Override
            public void page(ObjectId object) {
              window.submit(() -> repository.run(() -> store.lock(object.name(), areOld, until)));
            }
          });
      window.drain();
    } catch (DamageException e) {
      throw TargetException.refused(
          "the backup can't be locked, as " + e.getMessage() + "; run 'sandrift backup verify'");
    }
    if (locked == null) {
      repository.run(() -> store.lockMarker(until));
    }
    return until;
  }
}
