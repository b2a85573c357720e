package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.AnswerOf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's id and free space, and the caller's quota.
 *
 * @param bound null unless the caller is bound to a prefix
 */
@AnswerOf({"GET /v1/quota"})
public record QuotaView(
    long freeBytes,
    boolean full,
    @Nullable Map<String, Long> freeBytesByClass,
    @Nullable String clusterId,
    @JsonUnwrapped @Nullable Bound bound) {

  /** The volumes of a user who is bound to a prefix. */
  public record Bound(String prefix, long quotaBytes, long usedBytes) {}
}
