package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import org.jspecify.annotations.Nullable;

/** Promotes a mirror. */
public record PromotionRequest(boolean force, boolean acceptLoss, @Nullable String point)
    implements ApiRequest {}
