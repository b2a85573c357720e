package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a volume. Exports and imports rely on the required fields, so an answer without one
 * of them is refused.
 *
 * @param number identifies the snapshot within its lineage, even if its name is used again
 * @param sizeBytes the volume's size when the snapshot was taken
 * @param damaged whether it may have lost data
 * @param deletedVolume null unless the snapshot has outlived its volume
 * @param space null if it wasn't requested, or couldn't be counted
 * @param missing why those three are left out, though they were asked for
 * @param schedule the interval of the schedule that took it, or {@code backup} or {@code mirror}
 * @param holds who needs it
 */
public record SnapshotView(
    @Schema(ref = "SnapshotName") String name,
    @Schema(ref = "VolumeName") String volume,
    @Schema(format = "uuid") @JsonProperty(required = true) String lineage,
    @JsonProperty(required = true) long number,
    Instant taken,
    @JsonProperty(required = true) long sizeBytes,
    int blockBytes,
    @Schema(ref = "Labels") Map<String, String> labels,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean damaged,
    @JsonUnwrapped @Nullable DeletedVolume deletedVolume,
    @JsonUnwrapped @Nullable Space space,
    @Nullable String missing,
    @Nullable String schedule,
    @Schema(ref = "VolumeName") List<String> clones,
    List<Hold> holds,
    @JsonUnwrapped Publication publication) {

  /**
   * The deletion of the snapshot's volume.
   *
   * @param volumeDeleted when its volume was deleted, if it has outlived that
   * @param reservedName a name that finds it even if its deleted volume's name is used again
   */
  public record DeletedVolume(Instant volumeDeleted, String reservedName) {}

  /**
   * The space that the snapshot takes in one copy.
   *
   * @param readBytes the data that it reads, in one copy
   * @param ownBytes what deleting it alone would free, in one copy
   * @param sharedBytes what a volume or another snapshot also reads
   */
  public record Space(long readBytes, long ownBytes, long sharedBytes) {}

  /**
   * Something that needs the snapshot, such as a clone or a backup job.
   *
   * @param holder a volume, an operation or a backup target
   * @param refusesDeletion whether a deletion is 409 snapshot-held
   */
  public record Hold(
      @Schema(values = {"clone", "standby", "job", "base", "mirror", "mirror_base", "mirror_kept"})
          String kind,
      String holder,
      String description,
      boolean refusesDeletion) {}

  /**
   * Whether and where the snapshot is a read-only iSCSI target.
   *
   * @param target its target's iSCSI name, while it is published
   * @param sessions that have it mounted, at all servers; told when one published snapshot is asked
   *     for; null unless this one published snapshot was requested
   */
  public record Publication(
      boolean published, List<String> urls, @Nullable String target, @Nullable Integer sessions) {}
}
