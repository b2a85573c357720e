package io.sandrift.server.monitoring.alert;

import io.sandrift.load.fault.Fault;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Turns a server's unexpected exceptions into the alert {@code InternalError}. The alert stays open
 * for a day, so that an administrator sees even a single error that happened overnight. Pure; for
 * one thread.
 */
public final class FaultFindings {
  static final Duration OPEN_FOR = Duration.ofDays(1);

  private final ServerId server;
  private long latestNumber;
  private long latestSeenNanos;

  public FaultFindings(ServerId server) {
    this.server = server;
  }

  /**
   * @param faults of this process, the latest last
   */
  public Optional<Finding> next(List<Fault> faults, long nowNanos) {
    if (faults.isEmpty()) {
      return Optional.empty();
    }
    Fault latest = faults.get(faults.size() - 1);
    if (latest.number() != latestNumber) {
      latestNumber = latest.number();
      latestSeenNanos = nowNanos;
    }
    if (nowNanos - latestSeenNanos >= OPEN_FOR.toNanos()) {
      return Optional.empty();
    }
    // The exception's message is left out, since it may quote a secret.
    return Optional.of(
        new Finding(
            AlertType.INTERNAL_ERROR,
            ("server %s has had %s. Run 'sandrift support-bundle' before you restart it, and"
                    + " report this bug in Sandrift. %s failed with %s")
                .formatted(
                    server,
                    Words.counted(latest.number(), "internal error"),
                    latest.work(),
                    latest.exception().getClass().getSimpleName())));
  }
}
