package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;

/** Sets the target's own CHAP user. */
public record MutualChapRequest(
    String user,
    @Schema(writeOnly = true, minLength = 12, maxLength = 255) String secret,
    @JsonUnwrapped Revocation revocation)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "MutualChapRequest";
  }
}
