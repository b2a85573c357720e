package io.sandrift.volume.cli;

import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A picocli converter that delegates to a parsing function, and reports the function's {@code
 * IllegalArgumentException} as a usage error.
 */
public class TextConverter<T> implements ITypeConverter<T> {
  private final Function<String, T> parser;

  public TextConverter(Function<String, T> parser) {
    this.parser = parser;
  }

  @Override
  public final T convert(String text) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
