package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/**
 * Tests a failover by cloning a recovery point.
 *
 * @param suffix what a clone's name has after its volume's
 * @param point the newest by default
 * @param withLabels gives each clone its volume's labels with mirror-test/ before each key, and the
 *     label mirror-test with the mirror's name
 */
public record MirrorDrillRequest(
    @Default(MirrorDrillRequest.DEFAULT_SUFFIX) String suffix,
    @Default("") String point,
    boolean withLabels)
    implements ApiRequest {

  public static final String DEFAULT_SUFFIX = "-test";
}
