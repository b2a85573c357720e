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

  /**
   * The number of entries that the log lacks between that number and this batch's end, because they
   * were rotated away, damaged, or never written.
   */
  public long missingAfter(long sequence) {
    long missing = 0;
    long previous = sequence;
    for (JsonNode entry : entries) {
      missing += Math.max(0, AuditJson.sequence(entry) - previous - 1);
      previous = AuditJson.sequence(entry);
    }
    return missing;
  }

  /** The position of a reader that begins with this batch, and misses nothing before it. */
  public AuditPosition beginning() {
    long first = entries.isEmpty() ? 0 : AuditJson.sequence(entries.get(0));
    return new AuditPosition(AuditPosition.START.offset(), 0, Math.max(0, first - 1));
  }
}
