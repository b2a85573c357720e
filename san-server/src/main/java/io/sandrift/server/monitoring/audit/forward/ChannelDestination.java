package io.sandrift.server.monitoring.audit.forward;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.audit.AuditBatch;
import io.sandrift.server.monitoring.audit.AuditPosition;
import io.sandrift.server.monitoring.audit.AuditSeries;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A channel that gets this server's audit log. Its positions are stored in a file after each
 * delivery, so a crash may repeat entries, but never skips any. Each entry that the channel will
 * never get is counted as lost.
 */
final class ChannelDestination implements AuditDestination {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelDestination.class);
  private static final int FORMAT = 1;

  /** After so many failures in a row, an entry may be the cause of an unexplained one. */
  static final int PERSISTENT_FAILURES = 8;

  /**
   * After so many skipped entries in a row, the channel counts as failing until one arrives. That
   * opens an alert, and slows the skipping while somebody repairs the receiver.
   */
  static final int MAX_SKIPPED_IN_A_ROW = 3;

  /** The way to the receiver. Each method returns once the receiver has the entries. */
  interface Transport {

    /**
     * @param later gives further entries, for a transport that has time to send them too
     */
    void send(List<JsonNode> entries, Supplier<List<JsonNode>> later) throws DeliveryException;

    /** Sends entries that no working receiver refuses. */
    void test() throws DeliveryException;
  }

  /** The content of the file. */
  record Sent(
      Map<AuditSeries, AuditPosition> positions, long lost, @Nullable Instant lastDelivered) {}

  private final String name;
  private final AuditTrail trail;
  private final Path file;
  private final Transport transport;
  private volatile Sent sent;
  private boolean isStored = true;
  private long failures;
  private long skippedInARow;

  ChannelDestination(String name, AuditTrail trail, Path file, Transport transport) {
    this.trail = trail;
    this.name = name;
    this.file = file;
    this.transport = transport;
    this.sent = load(file);
  }

  private static Sent load(Path file) {
    try {
      if (Files.exists(file)) {
        Sent stored = Json.readStored(Files.readAllBytes(file), FORMAT, Sent.class);
        if (stored.positions() != null) {
          return stored;
        }
      }
    } catch (IOException e) {
      LOG.warn("{} can't be read ({}), so the whole audit log is sent again", file, e.toString());
    }
    return new Sent(Map.of(), 0, null);
  }

  @Override
  public AuditPosition position(AuditSeries series) {
    return sent.positions().getOrDefault(series, AuditPosition.START);
  }

  @Override
  public void send(List<AuditBatch> batches, Instant readAt) throws DeliveryException, IOException {
    if (sent.positions().isEmpty()) {
      // What was rotated away before the first attempt is older than the channel, and no loss.
      sent =
          new Sent(
              batches.stream().collect(Collectors.toMap(AuditBatch::series, AuditBatch::beginning)),
              0,
              null);
      isStored = false;
    }
    try {
      if (!entriesOf(batches).isEmpty()) {
        deliver(batches, readAt);
      }
    } finally {
      store();
    }
    if (skippedInARow >= MAX_SKIPPED_IN_A_ROW) {
      throw new DeliveryException(
          "the receiver takes a test, but has refused the latest %d entries, which are lost; check its log"
              .formatted(skippedInARow));
    }
  }

  private void deliver(List<AuditBatch> batches, Instant readAt) throws DeliveryException {
    List<JsonNode> entries = entriesOf(batches);
    List<AuditBatch> all = new ArrayList<>(batches);
    try {
      // A receiver that has just failed may be too slow for more.
      transport.send(entries, failures == 0 ? () -> readLater(all) : List::of);
      advance(all, 0, readAt);
      skippedInARow = 0;
    } catch (DeliveryException e) {
      failures++;
      RefusedEntries refused = new RefusedEntries(name, transport, failures >= PERSISTENT_FAILURES);
      long skipped = refused.deliver(entries, e);
      advance(batches, skipped, readAt);
      skippedInARow = skipped == entries.size() ? skippedInARow + skipped : 0;
    }
    failures = 0;
  }

  /** Adds the batches that follow those read so far, and returns their entries. */
  private List<JsonNode> readLater(List<AuditBatch> read) {
    Map<AuditSeries, AuditPosition> ends = new EnumMap<>(AuditSeries.class);
    read.forEach(batch -> ends.put(batch.series(), batch.to()));
    List<AuditBatch> later = new ArrayList<>();
    try {
      for (var end : ends.entrySet()) {
        later.add(trail.after(end.getKey(), end.getValue(), AuditSender.MAX_ENTRIES));
      }
    } catch (IOException e) {
      // The sender's next run meets this failure too, and reports it.
    }
    read.addAll(later);
    return entriesOf(later);
  }

  private static List<JsonNode> entriesOf(List<AuditBatch> batches) {
    return batches.stream().flatMap(batch -> batch.entries().stream()).toList();
  }

  private void advance(List<AuditBatch> batches, long refused, Instant readAt) {
    Map<AuditSeries, AuditPosition> positions = new HashMap<>(sent.positions());
    long missing = 0;
    for (AuditBatch batch : batches) {
      if (!batch.entries().isEmpty()) {
        AuditPosition before = positions.put(batch.series(), batch.to());
        missing += batch.missingAfter(before == null ? 0 : before.sequence());
      }
    }
    if (missing > 0) {
      LOG.error(
          "{} audit entries were rotated away or damaged before channel {} got them",
          missing,
          name);
    }
    sent = new Sent(positions, sent.lost() + missing + refused, readAt);
    isStored = false;
  }

  private void store() throws IOException {
    if (!isStored) {
      Files.createDirectories(file.getParent());
      DurableFiles.replace(file, Json.stored(FORMAT, sent));
      isStored = true;
    }
  }

  @Override
  public boolean isDue() {
    return false;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public @Nullable Instant lastDelivered() {
    return sent.lastDelivered();
  }

  @Override
  public long lost() {
    return sent.lost();
  }
}
