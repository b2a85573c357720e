package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.ApiRequest;

/** Begins a sign-in in a browser. */
public record BrowserLoginRequest(String redirect) implements ApiRequest {}
