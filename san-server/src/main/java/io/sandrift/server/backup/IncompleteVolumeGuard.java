package io.sandrift.server.backup;

import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Refuses snapshots and clones of a volume whose restore or import is unfinished, because hosts
 * could then open half-written data. Does no I/O.
 */
public final class IncompleteVolumeGuard {
  /** An import takes this snapshot when it has written everything, before it opens the volume. */
  private static final Pattern OF_IMPORT = Pattern.compile(".+\\.backup-[0-9a-f]{16}");

  private IncompleteVolumeGuard() {}

  /**
   * @throws VolumeRefusedException if the volume has an import mark
   */
  public static void requireComplete(VolumeName volume, Optional<ImportMark> mark) {
    if (mark.isPresent()) {
      throw new VolumeRefusedException(
          VolumeRefusedException.Reason.INCOMPLETE, reason(volume, mark.get()));
    }
  }

  /**
   * Lets snapshots of a standby pass, and the one with which an import ends.
   *
   * @throws LineageException for any other snapshot of a volume that has an import mark
   */
  public static void requireSnapshotAllowed(SnapshotName name, Optional<ImportMark> mark) {
    if (mark.isEmpty() || Restores.isStandby(mark.get())) {
      return;
    }
    if (isOfRestore(mark.get()) || !OF_IMPORT.matcher(name.name()).matches()) {
      throw new LineageException(
          LineageException.Reason.REFUSED, reason(name.volume(), mark.get()));
    }
  }

  private static boolean isOfRestore(ImportMark mark) {
    return Restores.isRestore(mark) || mark.id().startsWith(InPlaceRestore.CLOSING);
  }

  private static String reason(VolumeName volume, ImportMark mark) {
    return "volume '%s' %s"
        .formatted(
            volume,
            Restores.obstacle(mark)
                .orElse(
                    "is being imported or restored; let that end, or give it up with 'sandrift volume import %s --give-up'"
                        .formatted(volume)));
  }
}
