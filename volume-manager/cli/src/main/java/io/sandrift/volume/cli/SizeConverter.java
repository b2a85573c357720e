package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.ByteSize;

/** Reads sizes as {@code 10GiB}. */
public final class SizeConverter extends TextConverter<ByteSize> {
  public SizeConverter() {
    super(ByteSize::parse);
  }
}
