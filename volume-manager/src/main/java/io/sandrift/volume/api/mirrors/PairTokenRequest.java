package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.util.List;

/**
 * Asks for a token with which another site pairs.
 *
 * @param addresses the URLs at which the other site reaches this one, if not the servers' own
 * @param replaces the pair that the token's holder may renew, with its mirrors
 */
public record PairTokenRequest(List<String> addresses, @Default("") String replaces)
    implements ApiRequest {}
