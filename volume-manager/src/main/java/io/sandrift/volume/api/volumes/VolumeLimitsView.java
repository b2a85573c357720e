package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.MissingServer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A volume's limits, where they come from, and its current I/O.
 *
 * @param limits those in force: its own, and otherwise those of its class
 */
@AnswerOf({
  "GET /v1/volumes/{name}/limits",
  "PUT /v1/volumes/{name}/limits",
  "DELETE /v1/volumes/{name}/limits"
})
public record VolumeLimitsView(
    String volume,
    String serviceClass,
    LimitsView own,
    LimitsView ofClass,
    @Nullable Temporary temporary,
    LimitsView limits,
    TrafficView use,
    List<MissingServer> missing) {

  /**
   * A limit that holds for now, so that a neighbour gets its minimum.
   *
   * @param protects that neighbour; null if the user may not see it
   */
  public record Temporary(int maxIops, @Nullable String protects) {}
}
