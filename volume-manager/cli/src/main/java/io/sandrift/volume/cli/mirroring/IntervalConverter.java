package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.cli.TextConverter;
import io.sandrift.volume.text.Durations;
import java.time.Duration;

/** Converts a command-line argument such as {@code 30s} or {@code 5m} to a mirror's interval. */
final class IntervalConverter extends TextConverter<Duration> {
  IntervalConverter() {
    super(Durations::parse);
  }
}
