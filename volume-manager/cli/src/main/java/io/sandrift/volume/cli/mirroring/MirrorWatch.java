package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Polls one mirror until the servers have finished some work, and reports their progress. A copy
 * may take days, so the only timeout is for the time without progress. Used by one thread.
 */
final class MirrorWatch {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** The timeout while the mirror looks healthy. */
  static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

  /** The timeout while the mirror is behind, or the other site doesn't answer. */
  static final Duration TROUBLE_TIMEOUT = Duration.ofSeconds(30);

  /** The other site takes a few seconds to notice new work, which is no cause for advice. */
  private static final Duration ADVICE_DELAY = Duration.ofSeconds(10);

  /** The precision of a mirror's lag. */
  private static final Duration LAG_PRECISION = Duration.ofSeconds(1);

  private final MirrorApi api;
  private final String mirror;
  private final Consumer<String> progress;
  private final LongSupplier nanoTime;
  private final Consumer<Duration> pause;
  private String lastLine = "";

  MirrorWatch(MirrorApi api, String mirror, Consumer<String> progress) {
    this(api, mirror, progress, System::nanoTime, time -> LockSupport.parkNanos(time.toNanos()));
  }

  MirrorWatch(
      MirrorApi api,
      String mirror,
      Consumer<String> progress,
      LongSupplier nanoTime,
      Consumer<Duration> pause) {
    this.api = api;
    this.mirror = mirror;
    this.progress = progress;
    this.nanoTime = nanoTime;
    this.pause = pause;
  }

  /** Waits until the standby has a complete recovery point. */
  Answer<MirrorView> untilCopied() {
    return until(view -> view.syncedAt() != null);
  }

  /** Has the standby copy now, and waits until it has every write from before this call. */
  Answer<MirrorView> untilSynced() {
    Answer<MirrorView> answer = untilCopied();
    MirrorView copied = answer.value();
    // This machine's clock may differ from the server's, so the time is derived from the lag.
    Instant now =
        Objects.requireNonNull(copied.syncedAt())
            .plusSeconds(Objects.requireNonNullElse(copied.lagSeconds(), 0L))
            .plus(LAG_PRECISION);
    pause.accept(LAG_PRECISION);
    // A round may still begin too early, as when the clocks of two servers differ.
    MirrorView view = copied;
    while (view.syncedAt() == null || view.syncedAt().isBefore(now)) {
      Instant before = view.syncedAt();
      api.sync(mirror);
      answer = until(next -> next.syncedAt() != null && !next.syncedAt().equals(before));
      view = answer.value();
    }
    return answer;
  }

  /**
   * Returns the first state of the mirror that meets the condition.
   *
   * @throws CommandFailure if both sites are active, or nothing progresses
   */
  Answer<MirrorView> until(Predicate<MirrorView> isDone) {
    Position position = null;
    long lastProgress = 0;
    while (true) {
      Answer<MirrorView> answer = api.refresh(mirror);
      MirrorView view = answer.value();
      if (isDone.test(view)) {
        return answer;
      }
      if (view.hasSplitBrain()) {
        throw failure(view, "is split");
      }
      if (!Position.of(view).equals(position)) {
        position = Position.of(view);
        lastProgress = nanoTime.getAsLong();
      }
      Duration standstill = Duration.ofNanos(nanoTime.getAsLong() - lastProgress);
      Duration timeout = looksHealthy(view) ? STALL_TIMEOUT : TROUBLE_TIMEOUT;
      if (standstill.compareTo(timeout) >= 0) {
        throw failure(
            view,
            "made no progress for " + Words.rounded(timeout) + ", but the servers keep trying");
      }
      boolean needsAdvice = standstill.compareTo(ADVICE_DELAY) >= 0 && !view.advice().isEmpty();
      report(needsAdvice ? view.advice() : MirrorWords.activity(view).orElse(""));
      pause.accept(POLL_INTERVAL);
    }
  }

  /** A state that only a later release knows doesn't count as healthy. */
  private static boolean looksHealthy(MirrorView view) {
    return view.peerRole() != null
        && Stream.of(MirrorView.State.OK, MirrorView.State.COPYING, MirrorView.State.SWITCHING)
            .anyMatch(view.state()::is);
  }

  /** How far the work has come. */
  private record Position(
      MirrorView.@Nullable Progress transfer, MirrorView.@Nullable Progress verification) {
    static Position of(MirrorView view) {
      return new Position(view.transfer(), view.verification());
    }
  }

  private void report(String line) {
    if (!line.isEmpty() && !line.equals(lastLine)) {
      progress.accept(mirror + ": " + line);
      lastLine = line;
    }
  }

  private CommandFailure failure(MirrorView view, String what) {
    String advice =
        view.advice().isEmpty() ? "see 'sandrift mirror status " + mirror + "'" : view.advice();
    return new CommandFailure(
        ExitCode.FAILURE,
        ControlCharacters.escapeLine("mirror '%s' %s; %s".formatted(mirror, what, advice)));
  }
}
