package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/**
 * Tests a failover by cloning a recovery point.
 *
 * @param suffix what a clone's name has after its volume's
 */
public record MirrorDrillRequest(
    @Default(MirrorDrillRequest.DEFAULT_SUFFIX) String suffix,
    @Default("") String point,
    boolean withLabels)
    implements ApiRequest {

  public static final String DEFAULT_SUFFIX = "-test";
}
