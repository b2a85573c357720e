package io.sandrift.server.hosting.snapshot;

import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;

/**
 * A reason to keep a snapshot: a clone, a standby volume, a mirror, a job or a backup target that
 * still needs it.
 *
 * @param holder the name of a volume, a mirror, an operation or a backup target
 */
public record Hold(Kind kind, String holder) {

  public enum Kind {
    CLONE("clone '%s', which is being copied from it", "wait, or delete that clone"),
    STANDBY("standby '%s', whose last complete backup it is", "promote or delete the standby"),
    JOB("the running job %s", "wait, or end it with 'sandrift backup cancel'"),
    /** Saves only time, so a user may still delete the snapshot. */
    BASE("the next backup to '%s' (without this snapshot, it reads the whole volume)", ""),
    MIRROR("mirror '%s', whose recovery point it is", "the mirror deletes it by itself"),

    /** Saves only time, too. */
    MIRROR_BASE("mirror '%s' (without this snapshot, its next copy compares the whole volume)", ""),
    /** An older recovery point, which the administrator may delete to free space. */
    MIRROR_KEPT("mirror '%s' (without this snapshot, it can't be promoted at this point)", "");

    private final String words;
    private final String remedy;

    Kind(String words, String remedy) {
      this.words = words;
      this.remedy = remedy;
    }
  }

  public boolean refusesDeletion() {
    return !kind.remedy.isEmpty();
  }

  /** Completes "it is held by". */
  public String description() {
    return kind.words.formatted(holder);
  }

  public LineageException refusal(SnapshotName snapshot) {
    return new LineageException(
        LineageException.Reason.HELD,
        "snapshot '%s' is held by %s; %s".formatted(snapshot, description(), kind.remedy));
  }
}
