package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.ApiRequest;

/**
 * Begins a sign-in in a browser.
 *
 * @param redirect one of the stored redirect addresses, or {@code http://localhost:PORT/login}
 */
public record BrowserLoginRequest(String redirect) implements ApiRequest {}
