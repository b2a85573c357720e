package io.sandrift.server.distribution;

import io.sandrift.load.task.Worker;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.MoveCheck;
import io.sandrift.server.distribution.policy.MoveGain;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * Measures the throughput and latency of each session after it was moved away from this server, and
 * adds the result to the move's entry in the {@link AssignmentLog}. It does so whoever requested
 * the move. Confined to the {@code distribution} thread.
 */
final class MoveGainRecorder {

  private static final Duration WINDOW = Duration.ofSeconds(1);

  private final DistributionEnvironment environment;
  private final AssignmentLog log;
  private final Worker thread;
  private final Clock clock;

  MoveGainRecorder(
      DistributionEnvironment environment, AssignmentLog log, Worker thread, Clock clock) {
    this.environment = environment;
    this.log = log;
    this.thread = thread;
    this.clock = clock;
  }

  /** Follows a session that has arrived, and completes its move's entry when the gain is known. */
  void follow(Assignment entry, MoveCheck check) {
    SystemLoad load = environment.load();
    if (check.foundElsewhere(load).isPresent()) {
      return;
    }
    Optional<MoveGain> gain = check.observe(load);
    if (gain.isPresent()) {
      log.replaceNumbers(entry, gain.get().addedTo(entry.numbers()));
    } else if (!check.isOverdue(clock.instant())) {
      thread.after(WINDOW, () -> follow(entry, check));
    }
  }
}
