package io.sandrift.volume.api.mirrors;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import java.util.List;

/**
 * Pairs with another site.
 *
 * @param name the site that made the token
 * @param as this site's name
 * @param replace whether the token's site may take over a pair of that name, with its mirrors
 * @param addresses the URLs at which the other site reaches this one, if not the servers' own
 */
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
