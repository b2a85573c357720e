package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Measures the effect of one session move. It follows the session in the destination's load samples
 * until it can compare its throughput and latency with those before the move.
 */
public final class MoveCheck {

  /** The first seconds show the login, and TCP finding its speed. */
  private static final Duration SETTLING = Duration.ofSeconds(4);

  private static final int SAMPLES = 3;

  /**
   * A session that isn't in enough samples by then has left, failed to move, or does too little.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final SessionLoad before;
  private final ServerId to;
  private final Instant began;
  private final List<SessionLoad> after = new ArrayList<>();
  private Instant lastSample = Instant.EPOCH;

  MoveCheck(SessionLoad before, ServerId to, Instant began) {
    this.before = before;
    this.to = to;
    this.began = began;
  }

  /** Begins a check before the move; empty if the session is idle, or in no sample. */
  public static Optional<MoveCheck> begin(
      String session, ServerId from, ServerId to, SystemLoad load, Instant now) {
    return Optional.ofNullable(sample(load, from))
        .map(sample -> find(sample, session))
        .filter(before -> before.operationsPerSecond() >= 1)
        .map(before -> new MoveCheck(before, to, now));
  }

  /** Examines a newer view of the load, and returns the gain once it is known. */
  public Optional<MoveGain> observe(SystemLoad load) {
    Sample sample = sample(load, to);
    if (sample != null && sample.takenAt().isAfter(lastSample)) {
      lastSample = sample.takenAt();
      SessionLoad now = find(sample, before.session());
      if (now != null && !now.since().plus(SETTLING).isAfter(sample.takenAt())) {
        after.add(now);
      }
    }
    return after.size() < SAMPLES
        ? Optional.empty()
        : Optional.of(
            new MoveGain(MoveGain.Performance.of(List.of(before)), MoveGain.Performance.of(after)));
  }

  /**
   * The server other than the destination at which the session has logged in since the check began,
   * if a sample shows one. What the session gets after that is not this move's gain.
   */
  public Optional<ServerId> foundElsewhere(SystemLoad load) {
    for (ServerId server : load.servers().keySet()) {
      Sample sample = server.equals(to) ? null : sample(load, server);
      SessionLoad there = sample == null ? null : find(sample, before.session());
      if (there != null && there.since().isAfter(before.since())) {
        return Optional.of(server);
      }
    }
    return Optional.empty();
  }

  /** Whether it is too late to learn the gain. */
  public boolean isOverdue(Instant now) {
    return now.isAfter(began.plus(TIMEOUT));
  }

  private static @Nullable Sample sample(SystemLoad load, ServerId id) {
    ServerLoad server = load.find(id);
    return server == null ? null : server.sample();
  }

  private static @Nullable SessionLoad find(Sample sample, String session) {
    for (SessionLoad each : sample.clients()) {
      if (each.session().equals(session)) {
        return each;
      }
    }
    return null;
  }
}
