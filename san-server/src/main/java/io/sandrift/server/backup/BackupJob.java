package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ZooKeeper record of one backup, restore, standby update, verification or garbage collection.
 * It holds everything that another server needs to resume the job.
 *
 * @param id also the id of the backups that it creates
 * @param leader the server process that runs it; empty if none has begun
 * @param epoch rises with each new leader, and fences the earlier ones
 * @param failure why the job is being abandoned, or has failed; empty otherwise
 * @param ended null until its snapshots and its entries in the target's ledger are cleaned up
 */
public record BackupJob(
    String id,
    Order order,
    List<Part> parts,
    Progress progress,
    String leader,
    int epoch,
    String failure,
    @Nullable Instant ended) {

  /** The failure of a job that a user has ended. */
  public static final String CANCELLED = "cancelled";

  /** The prefix of the note of a job that waits for a target or a volume. */
  static final String WAITING = "waiting: ";

  /** What a job does. */
  public enum Kind {
    CREATE,
    RESTORE,
    FOLLOW,
    VERIFY,
    COLLECT
  }

  /**
   * What was asked for.
   *
   * @param by the user; empty for a schedule
   * @param bytesPerSecond 0 for no limit
   */
  public record Order(
      Kind kind, String target, String by, Instant at, long bytesPerSecond, boolean skipsDamage) {}

  /**
   * The work on one volume.
   *
   * @param volume its id; in a verification, the one that the target has
   * @param backup that is restored or verified; null to verify all
   * @param tree that a backup's root names; null until a leader is about to write the root
   */
  public record Part(
      String volume,
      String name,
      @Nullable BackupName backup,
      @Nullable Checkpoint checkpoint,
      @Nullable String tree,
      boolean done) {

    static Part of(String volume, String name, @Nullable BackupName backup) {
      return new Part(volume, name, backup, null, null, false);
    }

    static Part of(Volume volume, @Nullable BackupName backup) {
      return of(volume.id().toString(), volume.name().value(), backup);
    }

    Part at(@Nullable Checkpoint reached) {
      return new Part(volume, name, backup, reached, tree, done);
    }

    /**
     * Records the tree that the root will name, and refuses a different one later. A former
     * leader's write of the root may arrive at any time, and would bring back a tree whose objects
     * a collection has deleted.
     */
    Part settledOn(@Nullable ObjectId top) {
      String own = top == null ? "" : top.name();
      if (tree != null && !tree.equals(own)) {
        throw BackupException.conflict(
            "the backup was interrupted at its very end, and can't continue; make a new one");
      }
      return new Part(volume, name, backup, checkpoint, own, done);
    }

    Part finished() {
      return new Part(volume, name, backup, checkpoint, tree, true);
    }
  }

  /**
   * The position from which a transfer resumes.
   *
   * @param snapshot the number of the snapshot that a backup reads
   * @param losses the volume's {@linkplain BackupContext#losses count of losses} when the transfer
   *     began
   * @param incremental whether only differences are transferred
   * @param top a backup's tree so far
   * @param skipped the damaged pieces that a restore has left out
   */
  public record Checkpoint(
      long snapshot,
      long losses,
      boolean incremental,
      @Nullable ObjectId top,
      long next,
      PieceRanges skipped) {}

  /**
   * What users see of a job.
   *
   * @param share of the work that is done, 0 to 1
   * @param note what it waits for, or its result; may be empty
   * @param reports counts the saves, so that each one is written and checks the epoch
   */
  public record Progress(
      double share, long readBytes, long writtenBytes, String note, long reports) {}

  static BackupJob queued(Order order, List<Part> parts) {
    return new BackupJob(
        BackupName.newId(order.at()), order, parts, new Progress(0, 0, 0, "", 0), "", 0, "", null);
  }

  public boolean hasEnded() {
    return ended != null;
  }

  public String operation() {
    return "backup-" + id;
  }

  boolean waits() {
    return progress.note().startsWith(WAITING);
  }

  /** The ids of its parts' volumes. */
  List<String> volumes() {
    return parts.stream().map(Part::volume).toList();
  }

  boolean concerns(String volume) {
    return parts.stream().anyMatch(part -> part.volume().equals(volume));
  }

  BackupJob ledBy(String process) {
    return new BackupJob(id, order, parts, progress, process, epoch + 1, failure, ended);
  }

  BackupJob with(Progress reached) {
    return new BackupJob(id, order, parts, reached, leader, epoch, failure, ended);
  }

  BackupJob with(Part changed) {
    List<Part> all =
        parts.stream()
            .map(part -> part.volume().equals(changed.volume()) ? changed : part)
            .toList();
    return new BackupJob(id, order, all, progress, leader, epoch, failure, ended);
  }

  /** Marks the job as failing. An earlier reason is kept. */
  BackupJob failing(String reason) {
    return hasEnded() || !failure.isEmpty()
        ? this
        : new BackupJob(
            id, order, parts, progress, leader, epoch, Words.shortened(reason, 600), null);
  }

  BackupJob endedAt(Instant now) {
    return new BackupJob(id, order, parts, progress, leader, epoch, failure, now);
  }
}
