package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.PairLimitsRequest;
import io.sandrift.volume.catalog.Bandwidth;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.TextConverter;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that limit what this site stores for a paired cluster, and fetches from it. */
final class PairLimitOptions {

  @Option(
      names = "--quota",
      paramLabel = "SIZE",
      converter = QuotaConverter.class,
      description = "Limit for the total size of the other site's standby volumes here, or none.")
  private @Nullable ByteSize quota;

  @Option(
      names = "--rate",
      paramLabel = "RATE",
      converter = RateLimitConverter.class,
      description = "Limit for what this site fetches from the other, such as 80Mbit/s, or none.")
  private @Nullable ByteSize rate;

  PairLimitsRequest request() {
    return new PairLimitsRequest(
        Optional.ofNullable(quota).map(ByteSize::bytes),
        Optional.ofNullable(rate).map(ByteSize::bytes));
  }

  private static ByteSize orNone(String text, Function<String, ByteSize> parser) {
    return text.strip().matches("(?i)none|0") ? new ByteSize(0) : parser.apply(text);
  }

  static final class QuotaConverter extends TextConverter<ByteSize> {
    QuotaConverter() {
      super(text -> orNone(text, ByteSize::parse));
    }
  }

  static final class RateLimitConverter extends TextConverter<ByteSize> {
    RateLimitConverter() {
      super(text -> orNone(text, Bandwidth::parse));
    }
  }
}
