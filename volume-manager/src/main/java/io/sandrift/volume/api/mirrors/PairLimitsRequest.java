package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;
import java.util.Optional;

/** Limits a paired site. What is left out stays. */
public record PairLimitsRequest(
    @NonNegative Optional<Long> quotaBytes, @NonNegative Optional<Long> bytesPerSecond)
    implements ApiRequest {

  public boolean isEmpty() {
    return quotaBytes.isEmpty() && bytesPerSecond.isEmpty();
  }
}
