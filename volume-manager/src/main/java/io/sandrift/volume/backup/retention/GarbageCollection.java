package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.DamageException;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.Window;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Removes deleted backups, and the objects that no other backup names. {@link TargetLedger} says
 * why it may be paused or killed at any point. Used once, by one thread.
 */
public final class GarbageCollection {

  /**
   * So many marks take 16 MiB. A larger repository is collected in parts, by the first digits of
   * hashes.
   */
  public static final int MOST_MARKS = 1 << 21;

  private static final int MOST_PREFIX_DIGITS = 2;

  /** Another generation has begun, so the list of backups may be incomplete. Nothing is harmed. */
  public static final class OvertakenException extends RuntimeException {

    OvertakenException() {
      super("another collection or a verification came in between");
    }
  }

  private static final class TooManyMarksException extends RuntimeException {}

  private final Repository repository;
  private final TargetLedger.Store ledger;
  private final String cluster;
  private final Executor threads;
  private final int mostMarks;
  private long deletedObjects;
  private boolean hasSpared;

  public GarbageCollection(
      Repository repository,
      TargetLedger.Store ledger,
      String cluster,
      Executor threads,
      int mostMarks) {
    this.repository = repository;
    this.ledger = ledger;
    this.cluster = cluster;
    this.threads = threads;
    this.mostMarks = mostMarks;
  }

  /**
   * Returns how many objects were deleted.
   *
   * @throws TargetException also if a backup's tree is damaged, because its pieces are unknown then
   */
  public long run(Instant now) {
    repository.requireWriter(cluster);
    TargetLedger atStart = ledger.update(before -> before.nextGeneration(now));
    Set<BackupName> removed = atStart.removable();
    removed.forEach(backup -> repository.delete(backup.root()));
    ledger.update(before -> before.collected(atStart));
    List<BackupName> kept =
        repository.backups().stream().filter(name -> !removed.contains(name)).toList();
    collect("", kept, atStart);
    ledger.update(before -> before.swept(hasSpared));
    return deletedObjects;
  }

  private void collect(String digits, List<BackupName> kept, TargetLedger atStart) {
    Marks marks;
    try {
      marks = mark(digits, kept, atStart);
    } catch (TooManyMarksException e) {
      for (int digit = 0; digit < 16; digit++) {
        collect(digits + Integer.toHexString(digit), kept, atStart);
      }
      return;
    }
    requireUndisturbed(atStart);
    try (Window window = new Window(threads)) {
      repository.list(
          ObjectId.DIRECTORY + digits,
          name -> {
            ObjectId object = ObjectId.ofName(name).orElse(null);
            if (object == null || (name.equals(object.name()) && marks.mayContain(object))) {
              return;
            }
            if (atStart.spares(object)) {
              hasSpared = true;
            } else {
              window.submit(() -> repository.delete(name));
              deletedObjects++;
            }
          });
      window.drain();
    }
  }

  /** A later collection may have removed a root that a newer, unlisted backup was based on. */
  private void requireUndisturbed(TargetLedger atStart) {
    repository.requireWriter(cluster);
    if (ledger.read().generation() != atStart.generation()) {
      throw new OvertakenException();
    }
  }

  private Marks mark(String digits, List<BackupName> kept, TargetLedger atStart) {
    Marks marks = new Marks();
    TreeWalk.Visitor marking =
        new TreeWalk.Visitor() {
          @Override
          public void piece(long piece, @Nullable ObjectId object) {
            if (object != null) {
              page(object);
            }
          }

          @Override
          public void page(ObjectId object) {
            if (object.hash().startsWith(digits)) {
              if (marks.size() >= mostMarks && digits.length() < MOST_PREFIX_DIGITS) {
                throw new TooManyMarksException();
              }
              marks.add(object);
            }
          }
        };
    ObjectId previous = null;
    for (BackupName backup : kept) {
      try {
        ObjectId top =
            repository
                .root(backup)
                .orElseThrow(
                    () ->
                        TargetException.away(
                            "the target lists " + backup.root() + ", but lacks it"))
                .top();
        TreeWalk.differences(repository, top, previous, 0, marking);
        previous = top;
      } catch (DamageException e) {
        requireUndisturbed(atStart);
        throw TargetException.refused(
            "no space is freed while the index of backup %s is damaged (%s); delete that backup"
                .formatted(backup.id(), e.getMessage()));
      }
    }
    return marks;
  }
}
