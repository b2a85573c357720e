package io.sandrift.volume.api.backups;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One backup of a volume.
 *
 * @param volume the volume's name at the time, or its id if the backup's root is damaged
 * @param details null if the backup's root is damaged
 * @param damage the damaged parts, in words; null if none are known
 * @param incomplete in a list, whether other volumes of its group lack this backup
 * @param step null except in a restore plan
 */
public record BackupView(
    String id,
    String volumeId,
    String volume,
    @JsonUnwrapped @Nullable Details details,
    @Nullable String damage,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean incomplete,
    @JsonUnwrapped @Nullable Step step) {

  /**
   * What is known about a backup whose root can be read.
   *
   * @param scheduled whether a schedule made it
   * @param heldBytes its data that aren't zeros; null if they weren't counted
   * @param addedBytes its data that differ from the backup before
   * @param lockedUntil null unless it was made immutable
   * @param lossAfter the id of the backup after which the volume may have lost data
   * @param renamedTo the volume's present name, if that differs
   * @param verified when it was last verified
   */
  public record Details(
      Instant taken,
      long sizeBytes,
      boolean scheduled,
      Map<String, String> labels,
      @Nullable Long heldBytes,
      @Nullable Long addedBytes,
      @Nullable Instant lockedUntil,
      @Nullable String lossAfter,
      @Nullable String renamedTo,
      @Nullable Instant verified) {}

  /**
   * What a restore plan says about the backup's volume.
   *
   * @param state only in a plan
   * @param detail the operation that restores it; otherwise a reason or a warning, which may be
   *     empty
   */
  public record Step(OpenEnum<State> state, String detail) {}

  /** Whether a volume needs a restore. */
  public enum State {
    /** The cluster lacks it, and it can be restored. */
    MISSING,
    RESTORING,
    SKIPPED,
    /** The user must decide what to restore. */
    UNCLEAR;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public BackupView asIncomplete() {
    return new BackupView(id, volumeId, volume, details, damage, true, step);
  }

  public BackupView with(Step planned) {
    return new BackupView(id, volumeId, volume, details, damage, incomplete, planned);
  }
}
