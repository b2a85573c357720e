package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import org.jspecify.annotations.Nullable;

/**
 * Promotes a mirror.
 *
 * @param force open the last recovery point, whatever the other site does
 * @param acceptLoss even if that point is marked as damaged
 * @param point with force: open this recovery point
 */
public record PromotionRequest(boolean force, boolean acceptLoss, @Nullable String point)
    implements ApiRequest {}
