package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.mirroring.MirrorView;
import io.sandrift.volume.mirroring.PairView;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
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
    return "%s, %d %% (%s so far)"
        .formatted(verb, (int) (100 * progress.share()), new ByteSize(progress.bytes()));
  }

  static String lag(MirrorView view) {
    return view.lagSeconds() == null ? "-" : Words.rounded(Duration.ofSeconds(view.lagSeconds()));
  }

  static String interval(MirrorView view) {
    long seconds = view.intervalSeconds();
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
