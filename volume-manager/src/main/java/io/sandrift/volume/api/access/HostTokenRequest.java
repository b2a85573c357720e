package io.sandrift.volume.api.access;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/**
 * Asks for a token with which one host attaches a volume.
 *
 * @param expiresInSeconds up to 7 days
 */
public record HostTokenRequest(
    @Default("true") boolean exclusive,
    boolean readOnly,
    @Default("" + HostTokenRequest.DEFAULT_SECONDS) long expiresInSeconds)
    implements ApiRequest {

  public static final long DEFAULT_SECONDS = 3600;
}
