package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.ByteSize;

/** Converts a command-line argument such as {@code 10GiB} to a size in bytes. */
public final class SizeConverter extends TextConverter<ByteSize> {
  public SizeConverter() {
    super(ByteSize::parse);
  }
}
