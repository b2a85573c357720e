package io.sandrift.server.mirroring.state;

import io.sandrift.volume.text.Words;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How one site's work for a mirror has gone.
 *
 * @param failure why its last step has failed; empty if it hasn't
 * @param needsAction whether that step fails until an administrator acts
 * @param verified when the last verification ended; null if none has
 * @param differingBytes what that verification found
 */
public record Health(
    String failure, boolean needsAction, @Nullable Instant verified, long differingBytes) {

  public static final Health NEW = new Health("", false, null, 0);

  private static final int MAX_FAILURE_LENGTH = 500;

  public Health {
    failure = Words.shortened(failure, MAX_FAILURE_LENGTH);
  }

  public Health failed(String reason, boolean isLasting) {
    return new Health(reason, isLasting, verified, differingBytes);
  }

  public Health succeeded() {
    return failed("", false);
  }

  public Health verifiedAt(Instant time, long differing) {
    return new Health(failure, needsAction, time, differing);
  }
}
