package io.sandrift.volume.api.sessions;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policy that distributes the sessions of one service class.
 *
 * @param intake null unless the policy has one
 */
@AnswerOf({"GET /v1/policies/{service}", "PUT /v1/policies/{service}"})
public record PolicyView(
    String serviceClass,
    String policy,
    String link,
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
