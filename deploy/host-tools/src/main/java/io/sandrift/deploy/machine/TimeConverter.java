package io.sandrift.deploy.machine;

import io.sandrift.volume.text.Durations;
import java.time.Duration;
import picocli.CommandLine;

/** Reads an option such as {@code 15m}. */
final class TimeConverter implements CommandLine.ITypeConverter<Duration> {

  @Override
  public Duration convert(String typed) {
    try {
      return Durations.parse(typed);
    } catch (IllegalArgumentException e) {
      throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
