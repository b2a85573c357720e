package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.ApiRequest;

/** Finishes a sign-in in a browser, with what the provider has sent back. */
public record BrowserTokenRequest(String ticket, String state, String code) implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "BrowserTokenRequest";
  }
}
