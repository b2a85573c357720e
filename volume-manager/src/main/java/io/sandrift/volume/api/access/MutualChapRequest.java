package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;

/** Sets the target's own CHAP user. */
public record MutualChapRequest(String user, String secret, @JsonUnwrapped Revocation revocation)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "MutualChapRequest";
  }
}
