package io.sandrift.volume.api.mirrors;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import java.util.List;

/** Pairs with another site. */
public record PairRequest(
    String name,
    String token,
    String as,
    boolean replace,
    List<String> addresses,
    @JsonUnwrapped PairLimitsRequest limits)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "PairRequest";
  }
}
