package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The entries of one series that follow a position, the oldest first.
 *
 * @param from the position that was asked for
 * @param to the position of the last entry; {@code from} if there is none
 * @param waiting the number of all entries after {@code from}, including these
 * @param isNearRotation whether those fill half of what the series is sure to keep
 * @param isLast whether the series had no further entry
 */
public record AuditBatch(
    AuditSeries series,
    AuditPosition from,
    AuditPosition to,
    List<JsonNode> entries,
    long waiting,
    boolean isNearRotation,
    boolean isLast) {

  AuditBatch withMoreToCome() {
    return new AuditBatch(series, from, to, entries, waiting, isNearRotation, false);
  }

  /** The number of entries between the position and this batch that the log no longer has. */
  public long skipped() {
    return entries.isEmpty()
        ? 0
        : Math.max(0, AuditJson.sequence(entries.get(0)) - from.sequence() - 1);
  }
}
