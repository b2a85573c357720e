package io.sandrift.volume.api.monitoring;

import io.sandrift.volume.api.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to an orchestrator's probe.
 *
 * @param reasons only for the readiness probe: why the server isn't ready
 * @param warnings only for the readiness probe: what is wrong without making it unready
 */
public record HealthView(
    @Schema(values = {"live", "ready", "not ready", "up"}) String status,
    @Nullable List<String> reasons,
    @Nullable List<String> warnings) {

  public static HealthView live() {
    return new HealthView("live", null, null);
  }

  public static HealthView readiness(List<String> reasons, List<String> warnings) {
    return new HealthView(reasons.isEmpty() ? "ready" : "not ready", reasons, warnings);
  }
}
