package io.sandrift.volume.api.sessions;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policy that distributes the sessions of one service class.
 *
 * @param volumes how many volumes are of the class
 * @param notes what an earlier version stored and can't be, and what counts instead
 * @param intake null unless the policy has one
 */
public record PolicyView(
    String serviceClass,
    String policy,
    @Schema(values = {"redirect", "relay", "auto"}) String link,
    long volumes,
    Map<String, String> parameters,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> notes,
    @Nullable Intake intake) {

  /**
   * The server that takes the new sessions of a class.
   *
   * @param server null if none can
   */
  public record Intake(
      @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String server,
      long epoch,
      Instant since,
      boolean confirmed) {}
}
