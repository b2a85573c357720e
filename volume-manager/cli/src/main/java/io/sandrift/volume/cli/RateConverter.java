package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.Bandwidth;
import io.sandrift.volume.catalog.ByteSize;

/** Converts a command-line argument such as {@code 100MiB/s} to bytes per second. */
public final class RateConverter extends TextConverter<ByteSize> {
  public RateConverter() {
    super(Bandwidth::parse);
  }
}
