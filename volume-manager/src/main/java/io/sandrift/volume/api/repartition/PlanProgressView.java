package io.sandrift.volume.api.repartition;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A repartition plan with its progress.
 *
 * @param secondsLeft null while nothing is being copied
 * @param obstacle what keeps it from continuing, if anything
 */
public record PlanProgressView(
    @JsonUnwrapped PlanRunView run,
    int movesMade,
    long bytesMoved,
    long currentBytesPerSecond,
    @Nullable Long secondsLeft,
    List<ServerActivity> servers,
    @Nullable String obstacle,
    PlanView plan) {

  /** What one server is doing for the plan. */
  public record ServerActivity(
      String server, String activity, long copiedBytes, long totalBytes, long bytesPerSecond) {}
}
