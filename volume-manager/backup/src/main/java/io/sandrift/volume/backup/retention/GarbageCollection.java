package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ForestWalk;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.RepositoryListing;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.RequestWindow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run of mark-and-sweep garbage collection at a backup target. It removes deleted backups, and
 * the objects that no remaining backup refers to. {@link TargetLedger} says why it may be paused or
 * killed at any point. Used once, by one thread.
 */
public final class GarbageCollection {

  /**
   * The maximum number of live objects that are marked in one pass, which take 32 MiB. A larger
   * repository is swept in parts, by hashes.
   */
  public static final int MAX_MARKS = 1 << 22;

  /** The maximum number of backups whose trees are walked together, in at most 20 MiB. */
  private static final int MAX_TREES = 256;

  /** Another generation has begun, so the list of backups may be incomplete. Nothing is harmed. */
  public static final class OvertakenException extends RuntimeException {

    OvertakenException() {
      super("another collection or a verification came in between");
    }
  }

  private final Repository repository;
  private final TargetLedger.Store ledger;
  private final String cluster;
  private final Executor threads;
  private final int mostMarks;
  private long deletedObjects;
  private long forbiddenObjects;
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
   * Removes deleted backups and sweeps. Returns how many objects were deleted.
   *
   * @param pause the least time between sweeps, none of which is made unless an object may have
   *     become unused; null to sweep in any case
   * @throws TargetException also if a backup's tree is damaged, because its pieces are unknown then
   */
  public long run(Instant now, @Nullable Duration pause) {
    repository.requireWriter(cluster);
    TargetLedger atStart = ledger.update(before -> before.nextGeneration(now));
    Set<BackupName> removed = new HashSet<>(atStart.removable());
    if (!leavesNothingUnused(removed)) {
      ledger.update(TargetLedger::unswept);
    }
    removed.removeIf(backup -> !remove(backup));
    TargetLedger collected = ledger.update(before -> before.collected(atStart));
    if (pause != null && !collected.isSweepDue(pause, now)) {
      ledger.update(before -> before.swept(before.sweep()));
      return 0;
    }
    RepositoryListing contents = repository.contents();
    if (contents.warning().isPresent()) {
      throw TargetException.refused("no space is freed while " + contents.warning().orElseThrow());
    }
    List<BackupName> kept =
        contents.backups().stream().filter(name -> !removed.contains(name)).toList();
    for (int first = 0; first < LiveObjects.END; ) {
      LiveObjects marks = mark(new LiveObjects(first, mostMarks), kept, atStart);
      requireUndisturbed(atStart);
      sweep(marks, atStart);
      first = marks.end();
    }
    boolean isComplete = !hasSpared && forbiddenObjects == 0;
    ledger.update(before -> before.swept(new TargetLedger.Sweep(now.toEpochMilli(), isComplete)));
    return deletedObjects;
  }

  /** How many unused objects a lock or the credentials have kept. */
  public long forbiddenObjects() {
    return forbiddenObjects;
  }

  /** Whether each of these backups has the tree of one that stays, as an unchanged volume's do. */
  private boolean leavesNothingUnused(Set<BackupName> removed) {
    Set<ObjectId> lost = new HashSet<>();
    Set<ObjectId> kept = new HashSet<>();
    try {
      for (String volume : removed.stream().map(BackupName::volume).distinct().toList()) {
        for (BackupName backup : repository.backupsOf(volume)) {
          repository
              .listedRoot(backup)
              .map(BackupRoot::top)
              .ifPresent((removed.contains(backup) ? lost : kept)::add);
        }
      }
    } catch (BackupDamageException e) {
      return false;
    }
    return kept.containsAll(lost);
  }

  /** Returns false for a backup that is still locked. It stays intact, and is listed again. */
  private boolean remove(BackupName backup) {
    if (repository.immutable().isPresent()) {
      return repository.tryDelete(backup.root());
    }
    repository.delete(backup.root());
    return true;
  }

  private void sweep(LiveObjects marks, TargetLedger atStart) {
    try (RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      Consumer<String> each =
          name -> {
            ObjectId object = ObjectId.ofName(name).orElse(null);
            if (object == null || (name.equals(object.name()) && marks.mayContain(object))) {
              return;
            }
            if (atStart.spares(object)) {
              hasSpared = true;
            } else {
              window.submit(
                  () -> repository.tryDelete(name),
                  isDeleted -> {
                    deletedObjects += isDeleted ? 1 : 0;
                    forbiddenObjects += isDeleted ? 0 : 1;
                  });
            }
          };
      marks.prefixes().forEach(prefix -> repository.list(prefix, each));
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

  private LiveObjects mark(LiveObjects marks, List<BackupName> kept, TargetLedger atStart) {
    for (List<BackupName> ofVolume :
        kept.stream()
            .collect(Collectors.groupingBy(BackupName::volume, TreeMap::new, Collectors.toList()))
            .values()) {
      for (int i = 0; i < ofVolume.size(); i += MAX_TREES) {
        markTrees(marks, ofVolume.subList(i, Math.min(ofVolume.size(), i + MAX_TREES)), atStart);
      }
    }
    return marks;
  }

  private void markTrees(LiveObjects marks, List<BackupName> backups, TargetLedger atStart) {
    try (RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      List<ObjectId> tops = new ArrayList<>();
      for (BackupName backup : backups) {
        window.submit(
            () ->
                repository
                    .listedRoot(backup)
                    .orElseThrow(
                        () ->
                            TargetException.transientFailure(
                                "the target lists " + backup.root() + ", but lacks it")),
            root -> Optional.ofNullable(root.top()).ifPresent(tops::add));
      }
      window.drain();
      new ForestWalk(repository, window, marks::add).visit(tops);
    } catch (BackupDamageException e) {
      requireUndisturbed(atStart);
      if (backups.size() == 1) {
        throw TargetException.refused(
            "no space is freed while the index of backup %s is damaged (%s); delete that backup"
                .formatted(backups.get(0).id(), e.getMessage()));
      }
      // This finds the backup that has the damage.
      backups.forEach(backup -> markTrees(marks, List.of(backup), atStart));
    }
  }
}
