package io.sandrift.load.task;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * A wall clock with error bounds, for code that deletes or ends something at a given time. While
 * this server's clock agrees with the other servers' clocks and with its own past, {@link
 * #earliest}, {@link #instant} and {@link #latest} are equal. Thread-safe, and never blocks.
 */
public interface CheckedClock extends InstantSource {

  /** A lower bound of the true time. Something has expired only if its end is before this. */
  Instant earliest();

  /** An upper bound of the true time. A period that protects something begins at this. */
  Instant latest();

  /** The reason why {@link #instant} can't be trusted for deletions now; empty if it can. */
  Optional<String> doubt();

  /** Wraps a clock that is trusted without checks. */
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
