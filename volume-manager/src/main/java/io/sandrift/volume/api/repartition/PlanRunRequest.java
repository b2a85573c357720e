package io.sandrift.volume.api.repartition;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.NonNegative;
import io.sandrift.volume.api.Schema;

/**
 * Runs a repartition plan: the given one, or else one that is made for the goal.
 *
 * @param plan as its preview has returned it
 * @param bytesPerSecond the most to copy each second; 0, or nothing, is no limit
 */
public record PlanRunRequest(
    @Schema(ref = "Plan") JsonNode plan,
    @Default("0") @NonNegative long bytesPerSecond,
    @JsonUnwrapped RepartitionRequest goal)
    implements ApiRequest {}
