package io.sandrift.volume.api.repartition;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;

/**
 * Limits the rate of a repartition plan.
 *
 * @param bytesPerSecond 0 for no limit
 */
public record PlanRateRequest(@NonNegative long bytesPerSecond) implements ApiRequest {}
