package io.sandrift.server.monitoring.audit.forward;

import io.sandrift.server.monitoring.audit.AuditBatch;
import io.sandrift.server.monitoring.audit.AuditPosition;
import io.sandrift.server.monitoring.audit.AuditSeries;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A place to which an {@link AuditSender} sends the audit log, and its positions in that log. */
interface AuditDestination {

  /** The last entry that it has confirmed. */
  AuditPosition position(AuditSeries series);

  /**
   * Sends one batch of each series, and advances the positions. The batches may all be empty.
   *
   * @param readAt a time before the batches were read
   */
  void send(List<AuditBatch> batches, Instant readAt) throws DeliveryException, IOException;

  /** Whether it wants a call of {@link #send} although no entry is new. */
  boolean isDue();

  /** Its name in the status. This and the following methods are safe for all threads. */
  String name();

  @Nullable Instant lastDelivered();

  /** The number of entries that it will never get. */
  long lost();
}
