package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.Bandwidth;
import io.sandrift.volume.catalog.ByteSize;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads rates such as {@code 100MiB/s}, as the bytes for each second. */
public final class RateConverter implements ITypeConverter<ByteSize> {

  @Override
  public ByteSize convert(String value) {
    try {
      return Bandwidth.parse(value);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
