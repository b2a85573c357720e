package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The phrases about mirrors and pairs that several commands print. */
final class MirrorWords {

  private MirrorWords() {}

  /** The copy or comparison that is in progress. */
  static Optional<String> activity(MirrorView view) {
    if (view.transfer() != null) {
      return Optional.of(progress("copying", view.transfer()));
    }
    return Optional.ofNullable(view.verification()).map(each -> progress("comparing", each));
  }

  private static String progress(String verb, MirrorView.Progress progress) {
    if (progress.bytes() == 0 && progress.share() == 0) {
      return verb;
    }
    return "%s, %d %% (%s so far)"
        .formatted(verb, (int) (100 * progress.share()), new ByteSize(progress.bytes()));
  }

  static String lag(MirrorView view) {
    return view.lagSeconds() == null ? "-" : Words.rounded(Duration.ofSeconds(view.lagSeconds()));
  }

  /** The state, or the cause where that says more than "behind". */
  static String state(MirrorView view) {
    String cause = view.cause();
    return cause == null || !view.state().is(MirrorView.State.BEHIND) || cause.equals("lagging")
        ? view.state().toString()
        : cause;
  }

  /** What is wrong, and what helps. */
  static List<String> advice(MirrorView view) {
    return Stream.concat(
            Stream.of(view.advice()), view.problems().stream().map(MirrorView.Problem::advice))
        .filter(advice -> !advice.isEmpty())
        .distinct()
        .toList();
  }

  /** The advice on those of the mirror's problems that have one of these causes, as warnings. */
  static List<String> warnings(MirrorView view, String... causes) {
    return view.problems().stream()
        .filter(problem -> List.of(causes).contains(problem.cause()))
        .map(problem -> "Warning: %s: %s".formatted(view.name(), problem.advice()))
        .toList();
  }

  static List<String> pointNames(MirrorView view) {
    return view.points().stream().map(MirrorView.Point::name).toList();
  }

  /** This site's name, where the server knows it. */
  static String site(MirrorView view) {
    return view.site().isEmpty() ? "this site" : view.site();
  }

  static String keep(MirrorView view) {
    long day = Duration.ofDays(1).toSeconds();
    return view.keepSeconds() % day == 0
        ? Words.counted(view.keepSeconds() / day, "day")
        : duration(view.keepSeconds());
  }

  static String interval(MirrorView view) {
    return duration(view.intervalSeconds());
  }

  private static String duration(long seconds) {
    if (seconds % 3600 == 0) {
      return seconds / 3600 + " h";
    }
    return seconds % 60 == 0 ? seconds / 60 + " min" : seconds + " s";
  }

  /** A time with its distance from now by this machine's clock, such as {@code 3 days ago}. */
  static String age(@Nullable Instant time) {
    if (time == null) {
      return "never";
    }
    Duration age = Duration.between(time, Instant.now());
    return Words.rounded(age.abs()) + (age.toMinutes() < 0 ? " in the future" : " ago");
  }

  static String time(Instant time) {
    return PeriodOptions.shown(time);
  }

  static String volumes(MirrorView view) {
    return view.volumes().isEmpty() ? "no volumes" : Words.listed(view.volumes());
  }

  static String quota(PairView pair) {
    return pair.quotaBytes() == 0 ? "none" : new ByteSize(pair.quotaBytes()).toString();
  }

  static String rate(PairView pair) {
    return pair.bytesPerSecond() == 0 ? "none" : new ByteSize(pair.bytesPerSecond()).perSecond();
  }
}
