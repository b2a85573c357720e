package io.sandrift.server.iscsi.access;

import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Says what each kind of {@link ImportMark} refuses. A marked volume may be half written, so hosts
 * must not see it, and nobody but the mark's owner may change it. Does no I/O.
 */
public final class MarkRules {

  /** An import takes this snapshot when it has written everything, before it opens the volume. */
  private static final Pattern OF_IMPORT = Pattern.compile(".+\\.backup-[0-9a-f]{16}");

  /** What a user may ask of a volume. */
  public enum Action {
    /** Cloning its present state, or declaring that intact. */
    COPY,
    SNAPSHOT,

    /**
     * An import, a restore or a rollback. A job resumes from its checkpoint, and wouldn't notice
     * that the data before it have changed.
     */
    OVERWRITE,

    /** Removing the mark, to use the data as they are. */
    ABANDON,

    /** Attaching, growing, renaming or deleting it. */
    MANAGE
  }

  /** What a login to the volume itself may do. */
  public enum Access {
    NONE,
    READ,
    WRITE
  }

  private MarkRules() {}

  /** Why the mark refuses the action; empty if it doesn't. */
  public static Optional<String> refusal(VolumeName volume, ImportMark mark, Action action) {
    boolean isRefused =
        switch (mark.kind()) {
          case IMPORT, CLOSING -> action == Action.COPY || action == Action.SNAPSHOT;
          case RESTORE -> action != Action.ABANDON && action != Action.MANAGE;
          case BACKUP_STANDBY -> action != Action.SNAPSHOT && action != Action.MANAGE;
          case MIRROR -> true;
        };
    return isRefused
        ? Optional.of("volume '" + volume + "' " + reason(volume, mark))
        : Optional.empty();
  }

  /**
   * @throws VolumeRefusedException if the volume has a mark that refuses the action
   */
  public static void require(VolumeName volume, Optional<ImportMark> mark, Action action) {
    Optional<String> refusal = mark.flatMap(its -> refusal(volume, its, action));
    if (refusal.isPresent()) {
      throw new VolumeRefusedException(VolumeRefusedException.Reason.INCOMPLETE, refusal.get());
    }
  }

  /**
   * @throws LineageException if the mark refuses snapshots, unless an import ends with this one
   */
  public static void requireSnapshotAllowed(SnapshotName name, Optional<ImportMark> mark) {
    Optional<String> refusal =
        mark.filter(
                its ->
                    its.kind() != ImportMark.Kind.IMPORT
                        || !OF_IMPORT.matcher(name.name()).matches())
            .flatMap(its -> refusal(name.volume(), its, Action.SNAPSHOT));
    if (refusal.isPresent()) {
      throw new LineageException(LineageException.Reason.REFUSED, refusal.get());
    }
  }

  /**
   * A mirror's standby is half written during every round, so even an export must read one of its
   * recovery points instead.
   *
   * @param hasPass whether the initiator is an administrator's command; see {@link CopyPass}
   */
  public static Access access(ImportMark mark, String initiator, boolean hasPass) {
    if (mark.isOfStandby()) {
      return hasPass && mark.kind() == ImportMark.Kind.BACKUP_STANDBY ? Access.READ : Access.NONE;
    }
    return hasPass || IscsiName.normalised(initiator).equals(mark.initiator())
        ? Access.WRITE
        : Access.NONE;
  }

  private static String reason(VolumeName volume, ImportMark mark) {
    return switch (mark.kind()) {
      case IMPORT, CLOSING ->
          "is being imported or restored; let that end, or give it up with 'sandrift volume import %s --give-up'"
              .formatted(volume);
      case RESTORE ->
          "is being restored from a backup; finish the restore, or "
              + (mark.lineageNumber() > 0
                  ? "roll back to a snapshot from before it"
                  : "delete the volume");
      case BACKUP_STANDBY -> "is a standby; run 'sandrift backup promote' first";
      case MIRROR ->
          "is a standby of %s, and only that mirror changes it; 'sandrift mirror status' shows whether a promotion would open it, or whether it has left and needs 'sandrift mirror release'"
              .formatted(mark.source());
    };
  }
}
