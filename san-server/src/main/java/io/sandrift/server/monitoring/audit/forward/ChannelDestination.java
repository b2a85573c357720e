package io.sandrift.server.monitoring.audit.forward;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.audit.AuditBatch;
import io.sandrift.server.monitoring.audit.AuditPosition;
import io.sandrift.server.monitoring.audit.AuditSeries;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A channel that gets this server's audit log. Its positions are stored in a file after each
 * delivery, so a crash may repeat one batch, but never skips one.
 */
final class ChannelDestination implements AuditDestination {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelDestination.class);
  private static final int FORMAT = 1;

  /** Delivers entries, and returns once the receiver has them. */
  interface Transport {
    void send(List<JsonNode> entries) throws DeliveryException;
  }

  /** The content of the file. */
  record Sent(
      Map<AuditSeries, AuditPosition> positions, long lost, @Nullable Instant lastDelivered) {}

  private final String name;
  private final Path file;
  private final Transport transport;
  private volatile Sent sent;
  private boolean isStored = true;

  ChannelDestination(String name, Path file, Transport transport) {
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
    List<JsonNode> entries = batches.stream().flatMap(batch -> batch.entries().stream()).toList();
    if (!entries.isEmpty()) {
      transport.send(entries);
      // What was rotated away before the first delivery may be older than the channel.
      long skipped =
          sent.positions().isEmpty() ? 0 : batches.stream().mapToLong(AuditBatch::skipped).sum();
      if (skipped > 0) {
        LOG.error("{} audit entries were rotated away before channel {} got them", skipped, name);
      }
      sent =
          new Sent(
              batches.stream().collect(Collectors.toMap(AuditBatch::series, AuditBatch::to)),
              sent.lost() + skipped,
              readAt);
      isStored = false;
    }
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
