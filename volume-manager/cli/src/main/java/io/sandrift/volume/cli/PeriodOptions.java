package io.sandrift.volume.cli;

import io.sandrift.volume.text.Times;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options {@code --since} and {@code --until}, which limit a listing to a period. They use this
 * machine's time zone.
 */
public final class PeriodOptions {
  private static final DateTimeFormatter SHOWN =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX", Locale.ROOT);

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "From this time on: " + Times.EXAMPLES + ".")
  private String since = "";

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Before this time. Times are local, and a day alone means its 00:00.")
  private String until = "";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  /** A time as tables show it, and as these options read it. */
  public static String shown(Instant time) {
    return SHOWN.format(time.atZone(ZoneId.systemDefault()));
  }

  /** The period as query parameters, each after an ampersand. */
  public String parameters() {
    ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
    Optional<Instant> from = parse("--since", since, now);
    Optional<Instant> to = parse("--until", until, now);
    if (from.isPresent() && to.isPresent() && !from.get().isBefore(to.get())) {
      throw new ParameterException(
          command.commandLine(),
          "--since (%s) must be before --until (%s); all of yesterday is --since yesterday --until today"
              .formatted(shown(from.get()), shown(to.get())));
    }
    return from.map(time -> "&since=" + time).orElse("")
        + to.map(time -> "&until=" + time).orElse("");
  }

  private Optional<Instant> parse(String option, String text, ZonedDateTime now) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      Instant time = Times.parse(text, now);
      return Optional.of(time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), option + " " + e.getMessage(), e);
    }
  }
}
