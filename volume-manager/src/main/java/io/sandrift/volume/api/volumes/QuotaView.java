package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.Schema;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's id and free space, and the caller's quota.
 *
 * @param freeBytes of all servers; each copy of a volume takes its share
 * @param full no server has 16 MiB free
 * @param freeBytesByClass the same for each class of disk
 * @param bound null unless the caller is bound to a prefix
 */
public record QuotaView(
    long freeBytes,
    boolean full,
    @Nullable Map<String, Long> freeBytesByClass,
    @Schema(format = "uuid") @Nullable String clusterId,
    @JsonUnwrapped @Nullable Bound bound) {

  /**
   * The volumes of a user who is bound to a prefix.
   *
   * @param prefix the user is bound to volumes whose names begin so
   * @param quotaBytes the most that the sizes of these volumes may add up to; 0 means no limit
   * @param usedBytes the sizes of these volumes, added up
   */
  public record Bound(String prefix, long quotaBytes, long usedBytes) {}
}
