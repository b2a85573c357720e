package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.transfer.RequestWindow;
import io.sandrift.volume.backup.transfer.TransferControl;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Checks that deleting expired backups doesn't remove a volume's last restorable one. An expired
 * backup's <em>successor</em> is the next backup that stays. The check reads the objects that the
 * successor doesn't share with the expired backup. If those are intact, the successor can be
 * restored whenever the expired backup can. Used by one thread; blocks.
 */
public record SuccessorCheck(Repository repository, TransferControl supervisor, Executor threads) {

  /**
   * @param expired backups of one volume
   * @param kept its backups that stay, and aren't known to be damaged
   */
  public boolean allowsDeleting(List<BackupRoot> expired, List<BackupRoot> kept) {
    if (kept.isEmpty()) {
      return expired.isEmpty();
    }
    try {
      expired.stream()
          .collect(Collectors.groupingBy(backup -> successor(backup, kept)))
          .forEach(this::readDifferences);
      return true;
    } catch (BackupDamageException e) {
      return false;
    }
  }

  private static BackupRoot successor(BackupRoot expired, List<BackupRoot> kept) {
    return kept.stream()
        .filter(backup -> BackupRoot.BY_DESCENT.compare(backup, expired) > 0)
        .min(BackupRoot.BY_DESCENT)
        .orElseGet(() -> Collections.max(kept, BackupRoot.BY_DESCENT));
  }

  private void readDifferences(BackupRoot successor, List<BackupRoot> expired) {
    BitSet read = new BitSet();
    try (RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      for (BackupRoot backup : expired) {
        TreeWalk.differences(
            repository,
            successor.top(),
            backup.top(),
            0,
            (piece, object) -> {
              if (object != null && !read.get(Math.toIntExact(piece))) {
                read.set(Math.toIntExact(piece));
                supervisor.throttle();
                window.submit(() -> supervisor.read(repository.readPiece(object).length));
              }
            });
      }
      window.drain();
    }
  }
}
