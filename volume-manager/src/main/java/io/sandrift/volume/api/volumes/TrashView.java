package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deleted volumes that can still be restored, the newest first.
 *
 * @param retentionSeconds 0 if deletions are final
 */
@AnswerOf("GET /v1/trash")
public record TrashView(long retentionSeconds, List<Entry> volumes) {

  /**
   * A volume in the trash.
   *
   * @param name the one that it had
   * @param reservedName the one that it has in the trash
   * @param allocatedBytes null if it shares its data with other volumes
   */
  public record Entry(
      String name,
      String id,
      String reservedName,
      long sizeBytes,
      Instant deleted,
      Instant until,
      int snapshots,
      boolean keepsSnapshots,
      @Nullable Long allocatedBytes,
      Map<String, String> labels) {}
}
