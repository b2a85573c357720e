package io.sandrift.server.monitoring.notify.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.notify.policy.Channel;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats audit entries for a syslog receiver (RFC 5424), or for a webhook. Does no I/O. */
final class AuditMessages {
  private static final int FACILITY_LOG_AUDIT = 13;
  private static final int WARNING = 4;
  private static final int NOTICE = 5;

  /** With its header, this fits the 128 KiB that the manual asks of a syslog receiver. */
  static final int MAX_SYSLOG_ENTRY_BYTES = 127 << 10;

  /**
   * Loki refuses a record that is an hour older than its stream's newest, and Datadog silently
   * drops old ones. So an older entry's record has the time of its sending.
   */
  static final Duration MAX_OTLP_AGE = Duration.ofMinutes(30);

  private static final String NDJSON = "application/x-ndjson";

  /** A message that isn't ASCII would need a byte order mark, which JSON parsers refuse. */
  private static final ObjectWriter ASCII =
      Json.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

  private AuditMessages() {}

  /**
   * What {@code notify test} sends: two entries, so that the user sees whether the receiver
   * separates them. They have no sequence numbers, since they aren't in the log.
   */
  static List<JsonNode> test(Channel channel, Instant at, ServerId sender) {
    return Stream.of(1, 2)
        .<JsonNode>map(
            number ->
                AuditJson.event(
                        AuditKind.SERVER,
                        at,
                        sender.value(),
                        "channel tested",
                        channel.name(),
                        "a test of channel " + channel.name() + ", entry " + number + " of 2")
                    .put("test", true))
        .toList();
  }

  /**
   * One message for each entry. A message ends with a newline even if its length precedes it, so
   * that a receiver which splits at newlines doesn't join a batch, and cut it off.
   */
  static byte[] syslog(Channel channel, List<JsonNode> entries, ServerId sender) {
    StringBuilder frames = new StringBuilder();
    for (JsonNode entry : entries) {
      String text = ascii(withOrigin(channel, entry, sender));
      if (text.length() > MAX_SYSLOG_ENTRY_BYTES) {
        text = ascii(withOrigin(channel, AuditJson.shortened(entry), sender));
      }
      String message =
          String.join(
              " ",
              "<" + (FACILITY_LOG_AUDIT * 8 + (isWarning(entry) ? WARNING : NOTICE)) + ">1",
              AuditJson.at(entry).truncatedTo(ChronoUnit.MICROS).toString(),
              sender.value(),
              "sandrift",
              "-",
              entry.path("series").asText("-"),
              "-",
              text + "\n");
      if (channel.format() != Channel.Format.LINES) {
        frames.append(message.length()).append(' ');
      }
      frames.append(message);
    }
    return frames.toString().getBytes(StandardCharsets.US_ASCII);
  }

  static Webhook.Body webhook(
      Channel channel, List<JsonNode> logged, ServerId sender, Instant now) {
    List<ObjectNode> entries =
        logged.stream().map(entry -> withOrigin(channel, entry, sender)).toList();
    return switch (channel.format()) {
      case JSON -> new Webhook.Body(Webhook.JSON, Json.bytes(Map.of("entries", entries)));
      case LINES -> lines(NDJSON, entries.stream());
      case SPLUNK -> lines(Webhook.JSON, entries.stream().map(AuditMessages::splunkEvent));
      case ELASTIC -> lines(NDJSON, entries.stream().flatMap(AuditMessages::bulkAction));
      case OTLP ->
          new Webhook.Body(
              "application/x-protobuf",
              Otlp.request(
                  new TreeMap<>(
                      Map.of(
                          "service.name", "sandrift",
                          "service.namespace", channel.label(),
                          "host.name", sender.value())),
                  entries.stream().map(entry -> logRecord(entry, now)).toList()));
      case SLACK, MATTERMOST, TEAMS ->
          throw new IllegalArgumentException(channel.format() + " is no format of the audit log");
    };
  }

  private static Webhook.Body lines(String type, Stream<ObjectNode> objects) {
    String text = objects.map(object -> ascii(object) + "\n").collect(Collectors.joining());
    return new Webhook.Body(type, text.getBytes(StandardCharsets.US_ASCII));
  }

  private static ObjectNode splunkEvent(ObjectNode entry) {
    return Json.MAPPER
        .createObjectNode()
        .put("time", BigDecimal.valueOf(AuditJson.at(entry).toEpochMilli(), 3))
        .put("host", entry.path("sender").asText())
        .put("source", "sandrift")
        .put("sourcetype", "sandrift:audit")
        .set("event", entry);
  }

  /**
   * An index refuses a field whose type differs from what it has seen. So the entry is nested,
   * since Elastic's own schema has objects named user and server, and its changes become text. The
   * id makes the index recognize a repeat.
   */
  private static Stream<ObjectNode> bulkAction(ObjectNode entry) {
    ObjectNode action = Json.MAPPER.createObjectNode();
    action.putObject("create").put("_id", UUID.nameUUIDFromBytes(Json.bytes(entry)).toString());
    if (entry.has("changes")) {
      entry.put("changes", entry.path("changes").toString());
    }
    return Stream.of(
        action,
        Json.MAPPER
            .createObjectNode()
            .put("@timestamp", AuditJson.at(entry).toString())
            .put("message", entry.path("summary").asText())
            .<ObjectNode>set("sandrift", entry));
  }

  private static Otlp.LogRecord logRecord(ObjectNode entry, Instant now) {
    Instant at = AuditJson.at(entry);
    boolean isRecent = at.isAfter(now.minus(MAX_OTLP_AGE)) && at.isBefore(now);
    return new Otlp.LogRecord(isRecent ? at : now, isWarning(entry), entry.toString());
  }

  private static boolean isWarning(JsonNode entry) {
    return !entry.path("outcome").asText().equals("done");
  }

  private static ObjectNode withOrigin(Channel channel, JsonNode entry, ServerId sender) {
    return Json.MAPPER
        .createObjectNode()
        .put("label", channel.label())
        .put("sender", sender.value())
        .setAll((ObjectNode) AuditJson.completed(entry));
  }

  private static String ascii(JsonNode entry) {
    try {
      return ASCII.writeValueAsString(entry);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
