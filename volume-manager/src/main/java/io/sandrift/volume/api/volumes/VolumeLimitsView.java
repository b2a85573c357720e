package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.MissingServer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A volume's limits, where they come from, and its current I/O.
 *
 * @param temporary a limit that keeps another volume's minimum; that volume is named if the caller
 *     may see it
 * @param limits those in force: its own, and otherwise those of its class
 * @param missing servers that did not answer
 */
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
