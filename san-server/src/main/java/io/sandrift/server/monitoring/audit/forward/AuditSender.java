package io.sandrift.server.monitoring.audit.forward;

import io.sandrift.server.monitoring.audit.AuditBatch;
import io.sandrift.server.monitoring.audit.AuditSeries;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.audit.AuditStatusView.Progress;
import io.sandrift.volume.api.audit.AuditStatusView.State;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the audit log to one destination in batches, and retries after failures for as long as the
 * destination exists. One thread calls {@link #run}; the status may be read on any.
 */
final class AuditSender {
  private static final Logger LOG = LoggerFactory.getLogger(AuditSender.class);

  /** The most entries of one series in a batch. */
  static final int MAX_ENTRIES = 256;

  /** The longest pause between attempts, in calls of {@link #run}. */
  static final int MAX_SKIPPED_RUNS = 20;

  /**
   * The outcome of the latest attempt.
   *
   * @param sentUpTo all entries up to this count of {@link AuditTrail#recorded} are confirmed;
   *     negative if entries are waiting
   * @param isAtRisk whether waiting entries are near their rotation, and aren't getting fewer
   */
  private record Outcome(long sentUpTo, long waiting, boolean isAtRisk, @Nullable String error) {}

  private final AuditTrail trail;
  private final AuditDestination destination;
  private final InstantSource clock;
  private volatile Outcome outcome = new Outcome(-1, 0, false, null);
  private int maxEntries = MAX_ENTRIES;
  private long previousWaiting = Long.MAX_VALUE;
  private int failures;
  private int runsToSkip;

  AuditSender(AuditTrail trail, AuditDestination destination, InstantSource clock) {
    this.trail = trail;
    this.destination = destination;
    this.clock = clock;
  }

  /** Sends the next batches, unless nothing is new or a failure was recent. */
  void run() {
    if (runsToSkip > 0) {
      runsToSkip--;
    } else {
      runNow();
    }
  }

  /** As {@link #run}, but also just after a failure. */
  void runNow() {
    long recorded = trail.recorded();
    if (recorded == outcome.sentUpTo() && !destination.isDue()) {
      return;
    }
    List<AuditBatch> batches = new ArrayList<>();
    try {
      Instant readAt = clock.instant();
      for (AuditSeries series : AuditSeries.values()) {
        batches.add(trail.after(series, destination.position(series), maxEntries));
      }
      destination.send(batches, readAt);
      succeeded(batches, recorded);
    } catch (DeliveryException e) {
      failed(batches, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      failed(batches, "the directory audit can't be read or written (" + e + "); check its disk");
    } catch (RuntimeException e) {
      // The text of an unforeseen exception may quote a secret URL.
      failed(batches, "an internal error (" + e.getClass().getSimpleName() + ")");
      throw e;
    }
  }

  private void succeeded(List<AuditBatch> batches, long recorded) {
    if (failures > 0) {
      LOG.info("The audit log reaches '{}' again", destination.name());
    }
    failures = 0;
    runsToSkip = 0;
    maxEntries = Math.min(MAX_ENTRIES, 2 * maxEntries);
    boolean isComplete =
        batches.stream()
            .allMatch(
                batch -> batch.isLast() && batch.to().equals(destination.position(batch.series())));
    long waiting =
        waiting(batches) - batches.stream().mapToLong(batch -> batch.entries().size()).sum();
    outcome =
        new Outcome(
            isComplete ? recorded : -1,
            waiting,
            isNearRotation(batches) && waiting > previousWaiting,
            null);
    previousWaiting = waiting;
  }

  private void failed(List<AuditBatch> batches, String error) {
    if (failures == 0) {
      LOG.warn(
          "The audit log doesn't reach '{}', and is sent later: {}", destination.name(), error);
    }
    runsToSkip = failures;
    failures = Math.min(MAX_SKIPPED_RUNS, failures + 1);
    // The receiver may limit the size of a request, or be too slow for a whole batch.
    maxEntries = Math.max(1, maxEntries / 2);
    outcome = new Outcome(-1, waiting(batches), isNearRotation(batches), error);
  }

  private static long waiting(List<AuditBatch> batches) {
    return batches.stream().mapToLong(AuditBatch::waiting).sum();
  }

  private static boolean isNearRotation(List<AuditBatch> batches) {
    return batches.stream().anyMatch(AuditBatch::isNearRotation);
  }

  /** Whether entries will be rotated away unsent if nothing changes. */
  boolean isAtRisk() {
    return outcome.isAtRisk();
  }

  Progress progress() {
    Outcome latest = outcome;
    long newer = latest.sentUpTo() < 0 ? 0 : trail.recorded() - latest.sentUpTo();
    State state =
        latest.error() != null
            ? State.FAILING
            : latest.sentUpTo() < 0 || newer > 0 ? State.SENDING : State.OK;
    return new Progress(
        destination.name(),
        OpenEnum.of(state),
        latest.waiting() + newer,
        destination.lost(),
        destination.lastDelivered(),
        latest.error());
  }
}
