package io.sandrift.volume.api.monitoring;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A machine whose control process reports its load.
 *
 * @param intakes the machine's own list of intakes, wherever they are
 */
public record NodeLoadView(
    String node, Instant at, double load, List<Instance> instances, List<Intake> intakes) {

  /**
   * A server on the machine.
   *
   * @param rating 1 is best, and 0 takes no clients
   */
  public record Instance(
      String server,
      @Schema(values = {"starting", "serving", "draining", "impaired", "stopping"}) String status,
      double pressure,
      double rating) {}

  /** The intake of a service class, if it has one. */
  public record Intake(
      String serviceClass,
      @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String server,
      long epoch) {}
}
