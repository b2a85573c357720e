package io.sandrift.server.settings;

import io.sandrift.volume.catalog.Bandwidth;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Counts;
import io.sandrift.volume.text.Durations;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The type of a setting's value, such as a size or a duration: it parses, validates and prints the
 * value.
 *
 * @param unit what a bare number counts, or the kind of value: {@code bytes}, {@code host:port}
 * @param range what is accepted, in words, as {@code --help-settings} and error messages show it
 * @param parse from text; throws IllegalArgumentException if the text isn't in range
 * @param print to text that parses to the same value
 */
record SettingType<T>(
    String unit, String range, Function<String, T> parse, Function<T, String> print) {

  /** Wildcard addresses: valid for listening, but not for connecting. */
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

  static SettingType<Boolean> flag() {
    return new SettingType<>(
        "-",
        "true or false",
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on", "y" -> true;
              case "false", "no", "off", "n" -> false;
              default -> throw new IllegalArgumentException();
            },
        String::valueOf);
  }

  static SettingType<Integer> count(String unit, int min, int max) {
    return new SettingType<>(
        unit,
        min + " to " + max,
        text -> {
          long value = Counts.parse(decimal(text));
          // Where the unit is Mbit/s, 10M doesn't mean ten million of them.
          if (value < min || value > max || text.endsWith("M")) {
            throw new IllegalArgumentException();
          }
          return (int) value;
        },
        String::valueOf);
  }

  static SettingType<Double> number(String unit, double min, double max) {
    return new SettingType<>(
        unit,
        printed(min) + " to " + printed(max),
        text -> {
          double value = Double.parseDouble(decimal(text));
          if (!(value >= min && value <= max)) {
            throw new IllegalArgumentException();
          }
          return value;
        },
        SettingType::printed);
  }

  static SettingType<Long> size(long min, long max) {
    return new SettingType<>(
        "bytes",
        printed(min) + " to " + printed(max),
        text -> {
          long value = ByteSize.parse(decimal(text)).bytes();
          if (value < min || value > max) {
            throw new IllegalArgumentException();
          }
          return value;
        },
        SettingType::printed);
  }

  /** Bytes each second. A plain size is taken as that. */
  static SettingType<Long> rate(long min, long max) {
    SettingType<Long> size = size(min, max);
    return new SettingType<>(
        "bytes/s",
        size.range(),
        text ->
            size.parse()
                .apply(text.matches("(?i).*(/.*|ps|bits?)") ? Bandwidth.parse(text).exact() : text),
        size.print());
  }

  /** A size that the protocol counts in 24 bits. */
  static SettingType<Integer> segment(int min, int max) {
    SettingType<Long> size = size(min, max);
    return new SettingType<>(
        size.unit(),
        size.range(),
        text -> size.parse().apply(text).intValue(),
        value -> size.print().apply(value.longValue()));
  }

  static SettingType<Duration> duration(Duration min, Duration max) {
    return new SettingType<>(
        "ms, s, m, h, d, w",
        printed(min) + " to " + printed(max),
        text -> {
          Duration value = Durations.parse(text);
          if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException();
          }
          return value;
        },
        SettingType::printed);
  }

  static SettingType<String> text(String unit, String range, Pattern form) {
    return new SettingType<>(
        unit,
        range,
        text -> {
          if (!form.matcher(text).matches()) {
            throw new IllegalArgumentException();
          }
          return text;
        },
        Function.identity());
  }

  /** One of these lower-case words, typed in any case. */
  static SettingType<String> choice(String unit, String... words) {
    SettingType<String> exact =
        text(unit, String.join(", ", words), Pattern.compile(String.join("|", words)));
    return new SettingType<>(
        unit,
        exact.range(),
        text -> exact.parse().apply(text.toLowerCase(Locale.ROOT)),
        exact.print());
  }

  static SettingType<HostPort> address() {
    return new SettingType<>(
        "host:port", "port 0 to 65535, 0 is any free one", HostPort::parse, HostPort::toString);
  }

  /** An address whose port others have to know beforehand. */
  static SettingType<HostPort> addressWithPort() {
    return new SettingType<>(
        "host:port",
        "port 1 to 65535",
        text -> {
          HostPort address = HostPort.parse(text);
          if (address.port() == 0) {
            throw new IllegalArgumentException();
          }
          return address;
        },
        HostPort::toString);
  }

  /** An address that others are told. */
  static SettingType<HostPort> addressToReach() {
    return new SettingType<>(
        "host:port",
        "port 1 to 65535, and no wildcard",
        text -> {
          HostPort address = HostPort.parse(text);
          if (address.port() == 0 || WILDCARDS.contains(address.host())) {
            throw new IllegalArgumentException("nobody can connect to " + address);
          }
          return address;
        },
        HostPort::toString);
  }

  /** An empty text is none. */
  static <T> SettingType<Optional<T>> optional(SettingType<T> type) {
    return new SettingType<>(
        type.unit(),
        type.range() + "; empty: none",
        text -> text.isEmpty() ? Optional.empty() : Optional.of(type.parse().apply(text)),
        value -> value.map(type.print()).orElse(""));
  }

  /** Values separated by commas, or a YAML list; none twice. */
  static <T> SettingType<List<T>> listOf(SettingType<T> element, int max) {
    return new SettingType<>(
        element.unit() + ",...",
        "1 to " + max + " of: " + element.range(),
        text -> {
          List<T> values = new ArrayList<>();
          for (String part : text.split(",", -1)) {
            T value = element.parse().apply(part.strip());
            if (values.contains(value)) {
              throw new IllegalArgumentException("'" + part.strip() + "' is there twice");
            }
            values.add(value);
          }
          if (values.size() > max) {
            throw new IllegalArgumentException();
          }
          return List.copyOf(values);
        },
        values -> String.join(",", values.stream().map(element.print()).toList()));
  }

  /** As {@link #listOf}; an empty text is an empty list. */
  static <T> SettingType<List<T>> listOrNone(SettingType<T> element, int max) {
    SettingType<List<T>> list = listOf(element, max);
    return new SettingType<>(
        list.unit(),
        list.range() + "; empty: none",
        text -> text.isEmpty() ? List.of() : list.parse().apply(text),
        list.print());
  }

  /** Rewrites YAML's other ways to write a whole number, such as 0x10 and 1_0000. */
  private static String decimal(String text) {
    String digits = text.replace("_", "").replaceFirst("^\\+", "");
    if (digits.matches("0x\\p{XDigit}+|0b[01]+")) {
      return new BigInteger(digits.substring(2), digits.charAt(1) == 'x' ? 16 : 2).toString();
    }
    return digits.matches("[0-9]+") ? digits : text;
  }

  private static String printed(double value) {
    return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }

  private static String printed(long bytes) {
    return new ByteSize(bytes).exact();
  }

  private static String printed(Duration duration) {
    long millis = duration.toMillis();
    if (millis % 86_400_000 == 0 && millis != 0) {
      return millis / 86_400_000 + "d";
    }
    if (millis % 3_600_000 == 0 && millis != 0) {
      return millis / 3_600_000 + "h";
    }
    if (millis % 60_000 == 0 && millis != 0) {
      return millis / 60_000 + "m";
    }
    return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
  }
}
