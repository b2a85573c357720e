package io.sandrift.load.task;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The time of day, for whatever deletes or ends something by it. While this server's clock agrees
 * with the other servers' and with its own past, all three times are the same. Safe for all
 * threads, and never blocks.
 */
public interface CheckedClock extends InstantSource {

  /** A time that has surely come. Something has expired only if its end is before this. */
  Instant earliest();

  /** A time that has surely not passed. A period that protects something begins at this. */
  Instant latest();

  /** Why nothing may be deleted by {@link #instant} now; empty if it may. */
  Optional<String> doubt();

  /** A clock that is taken at its word. */
  static CheckedClock trusting(InstantSource clock) {
    return new CheckedClock() {
      @Override
      public Instant instant() {
        return clock.instant();
      }

      @Override
      public Instant earliest() {
        return instant();
      }

      @Override
      public Instant latest() {
        return instant();
      }

      @Override
      public Optional<String> doubt() {
        return Optional.empty();
      }
    };
  }
}
