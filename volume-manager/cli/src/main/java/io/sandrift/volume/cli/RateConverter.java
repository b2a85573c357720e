package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.Bandwidth;
import io.sandrift.volume.catalog.ByteSize;

/** Reads rates such as {@code 100MiB/s}, as the bytes for each second. */
public final class RateConverter extends TextConverter<ByteSize> {
  public RateConverter() {
    super(Bandwidth::parse);
  }
}
