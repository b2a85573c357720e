package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.ApiRequest;

/** Asks for the result of the device flow. */
public record DeviceTokenRequest(String ticket) implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "DeviceTokenRequest";
  }
}
