package io.sandrift.server.node;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.audit.AuditTrail;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes trends, events and refused logins to the data directory. It has its own thread, {@code
 * history-saving}, so that alerts keep working while the disk hangs.
 */
final class HistoryWriter implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HistoryWriter.class);
  private static final Duration FIRST_AFTER = Duration.ofSeconds(10);
  private static final Duration LOGINS_EVERY = Duration.ofSeconds(10);
  private static final Duration TRENDS_EVERY = Duration.ofMinutes(1);

  private final NodeMonitoring history;
  private final AuditTrail trail;
  private final Clock clock;
  private final Worker thread;

  HistoryWriter(NodeMonitoring history, AuditTrail trail, Clock clock) {
    this.thread = Worker.deferrable("history-saving");
    this.history = history;
    this.trail = trail;
    this.clock = clock;
  }

  void start() {
    repeat(LOGINS_EVERY, () -> trail.flush(clock.instant()));
    repeat(TRENDS_EVERY, history.trends()::save);
  }

  /** Saves the cluster's new events in the background. May be called on any thread. */
  void copyEvents() {
    thread.execute(guarded(history.alerts()::copyEvents));
  }

  private void repeat(Duration pause, Runnable step) {
    thread.every(FIRST_AFTER, pause, guarded(step));
  }

  private Runnable guarded(Runnable step) {
    return () -> {
      try {
        step.run();
      } catch (RuntimeException e) {
        FaultHandler.reportIfBug("Saving trends and events", e);
        log.warn("Saving trends and events failed, and will be retried: {}", e.toString());
      }
    };
  }

  @Override
  public void close() {
    thread.finish();
    trail.flush(Instant.MAX);
    history.trends().save();
  }
}
