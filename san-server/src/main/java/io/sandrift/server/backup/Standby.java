package io.sandrift.server.backup;

import io.sandrift.server.backup.BackupStatus.Failure;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ZooKeeper record of a standby volume: a disaster recovery copy that applies each new backup
 * of another volume, and is closed to hosts until it is promoted.
 *
 * @param source the id under which the target has the backups
 * @param applied the backup that its newest snapshot holds; null before the first is complete
 * @param job the only job that may write it; empty before the first
 * @param promoting whether it takes no more backups
 * @param failure why it couldn't look for, or apply, the newest backup; null if it could
 * @param behind why it lacks its source's latest data; null if nothing says so
 * @param earlier the backups before the applied one that its {@link StandbyGroup} may need, oldest
 *     first
 * @param agreed the backup with which a volume of its group was promoted; empty for none
 * @param inherited null if a version before 0.9 wrote the record
 */
public record Standby(
    VolumeId volume,
    String target,
    String source,
    @Nullable Applied applied,
    String job,
    boolean promoting,
    @Nullable Failure failure,
    @Nullable String behind,
    List<Applied> earlier,
    String agreed,
    @Nullable Inherited inherited) {

  /** Begins the message of a failure that is retried without a pause. */
  static final String UNREADABLE = "the target can't be read: ";

  /** Version 0.3 stores neither {@code earlier} nor {@code agreed}. */
  public Standby {
    earlier = Objects.requireNonNullElse(earlier, List.of());
    agreed = Objects.requireNonNullElse(agreed, "");
  }

  /** One that has no backup yet. */
  Standby(VolumeId volume, String target, String source, String job) {
    this(volume, target, source, null, job, false, null, null, List.of(), "", null);
  }

  /**
   * The access rules that it has last taken from its source.
   *
   * @param sequence that of the backup which had them
   */
  public record Inherited(long sequence, List<BackupRoot.Rule> rules) {}

  /**
   * A backup, and the local snapshot that equals it.
   *
   * @param losses the {@linkplain BackupContext#losses count of losses} under which the two are
   *     equal
   * @param sequence the backup's; 0 if version 0.2 applied it
   * @param group the sources that were backed up together; empty if it was alone
   */
  public record Applied(
      String backup,
      Instant taken,
      @Nullable ObjectId top,
      String snapshot,
      long losses,
      long sequence,
      List<String> group) {

    public Applied {
      group = Objects.requireNonNullElse(group, List.of());
    }
  }

  /** The backups of which it has snapshots, oldest first. */
  Stream<Applied> held() {
    return Stream.concat(earlier.stream(), Stream.ofNullable(applied));
  }

  Optional<Applied> held(String backup) {
    return held().filter(its -> its.backup().equals(backup)).findAny();
  }

  /**
   * Whether the target's newest backup must be applied.
   *
   * @param isIntact whether the volume is known to equal the applied one
   */
  boolean needs(BackupRoot newest, boolean isIntact) {
    if (applied == null || applied.backup().equals(newest.name().id())) {
      return applied == null || !isIntact;
    }
    // The applied backup may have been deleted. An older one doesn't replace it.
    return newest.sequence() >= applied.sequence();
  }

  /** Whether it may differ from its backup. A promotion that has begun must be able to end. */
  boolean isInDoubt(long losses) {
    return !promoting && applied != null && losses != applied.losses();
  }

  boolean wasUnreadable() {
    return failure != null && failure.reason().startsWith(UNREADABLE);
  }

  boolean wasBackedUpWith(Standby other) {
    return applied != null && applied.group().contains(other.source);
  }

  Standby withLagReason(@Nullable String reason) {
    return new Standby(
        volume, target, source, applied, job, promoting, failure, reason, earlier, agreed,
        inherited);
  }

  Standby withApplied(Applied backup) {
    if (promoting) {
      return this;
    }
    List<Applied> kept =
        held()
            .filter(its -> !backup.group().isEmpty())
            .filter(its -> its.losses() == backup.losses() && !its.backup().equals(backup.backup()))
            .toList();
    return new Standby(
        volume, target, source, backup, job, false, null, behind, kept, agreed, inherited);
  }

  Standby keeping(List<Applied> kept) {
    return new Standby(
        volume, target, source, applied, job, promoting, failure, behind, kept, agreed, inherited);
  }

  /** An earlier agreement stands while its backup is held. */
  Standby agreeingOn(String backup) {
    List<Applied> kept =
        earlier.stream()
            .filter(its -> held(backup).isEmpty() || its.backup().equals(backup))
            .toList();
    return held(agreed).isPresent()
        ? this
        : new Standby(
            volume, target, source, applied, job, promoting, failure, behind, kept, backup,
            inherited);
  }

  Standby withoutAgreement() {
    return promoting
        ? this
        : new Standby(
            volume, target, source, applied, job, false, failure, behind, earlier, "", inherited);
  }

  Standby failed(@Nullable Failure latest) {
    return new Standby(
        volume, target, source, applied, job, promoting, latest, behind, earlier, agreed,
        inherited);
  }

  Standby inheriting(Inherited rules) {
    return new Standby(
        volume, target, source, applied, job, promoting, failure, behind, earlier, agreed, rules);
  }

  Standby beingPromoted() {
    return new Standby(
        volume, target, source, applied, job, true, failure, behind, earlier, agreed, inherited);
  }

  Standby writtenBy(String next) {
    return new Standby(
        volume, target, source, applied, next, promoting, failure, behind, earlier, agreed,
        inherited);
  }
}
