package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;
import java.util.Optional;

/**
 * Limits a paired site. What is left out stays.
 *
 * @param quotaBytes the total size of that site's standby volumes here; 0 for no limit
 * @param bytesPerSecond what this site fetches from it; 0 for no limit
 */
public record PairLimitsRequest(
    @NonNegative Optional<Long> quotaBytes, @NonNegative Optional<Long> bytesPerSecond)
    implements ApiRequest {

  public boolean isEmpty() {
    return quotaBytes.isEmpty() && bytesPerSecond.isEmpty();
  }
}
