package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import java.util.Optional;

/**
 * Promotes a mirror.
 *
 * @param force open the last recovery point, whatever the other site does
 * @param acceptLoss even if that point is marked as damaged
 * @param point with force: open this recovery point
 */
public record PromotionRequest(boolean force, boolean acceptLoss, Optional<String> point)
    implements ApiRequest {}
