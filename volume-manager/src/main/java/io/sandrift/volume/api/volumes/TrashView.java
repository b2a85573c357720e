package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deleted volumes that can still be restored, the newest first.
 *
 * @param retentionSeconds for volumes that are deleted at this server now; 0 if deletions are final
 */
public record TrashView(long retentionSeconds, List<Entry> volumes) {

  /**
   * A volume in the trash.
   *
   * @param name the one that it had
   * @param reservedName the one that it has in the trash
   * @param until when it is purged, unless its space is needed earlier
   * @param keepsSnapshots whether its snapshots can be used, and outlive it
   * @param allocatedBytes null if it shares its data with other volumes
   */
  public record Entry(
      @Schema(ref = "VolumeName") String name,
      @Schema(format = "uuid") String id,
      String reservedName,
      long sizeBytes,
      Instant deleted,
      Instant until,
      int snapshots,
      boolean keepsSnapshots,
      @Nullable Long allocatedBytes,
      @Schema(ref = "Labels") Map<String, String> labels) {}
}
