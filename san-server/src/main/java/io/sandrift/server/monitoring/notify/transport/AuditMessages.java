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
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Formats audit entries for a syslog receiver (RFC 5424), or for a webhook. Does no I/O. */
final class AuditMessages {
  private static final int FACILITY_LOG_AUDIT = 13;
  private static final int WARNING = 4;
  private static final int NOTICE = 5;

  /** A message that isn't ASCII would need a byte order mark, which JSON parsers refuse. */
  private static final ObjectWriter ASCII =
      Json.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

  private AuditMessages() {}

  /** What {@code notify test} sends. It has no sequence number, since it isn't in the log. */
  static JsonNode test(Channel channel, Instant at, ServerId sender) {
    return AuditJson.event(
            AuditKind.SERVER,
            at,
            sender.value(),
            "channel tested",
            channel.name(),
            "a test of channel " + channel.name())
        .put("test", true);
  }

  /** One message for each entry, each preceded by its length. */
  static byte[] syslog(Channel channel, List<JsonNode> entries, ServerId sender) {
    StringBuilder frames = new StringBuilder();
    for (JsonNode entry : entries) {
      int severity = entry.path("outcome").asText().equals("done") ? NOTICE : WARNING;
      String message =
          String.join(
              " ",
              "<" + (FACILITY_LOG_AUDIT * 8 + severity) + ">1",
              AuditJson.at(entry).truncatedTo(ChronoUnit.MICROS).toString(),
              sender.value(),
              "sandrift",
              "-",
              entry.path("series").asText("-"),
              "-",
              ascii(withOrigin(channel, entry, sender)));
      frames.append(message.length()).append(' ').append(message);
    }
    return frames.toString().getBytes(StandardCharsets.US_ASCII);
  }

  static byte[] webhook(Channel channel, List<JsonNode> entries, ServerId sender) {
    ObjectNode body = Json.MAPPER.createObjectNode();
    body.putArray("entries")
        .addAll(entries.stream().map(entry -> withOrigin(channel, entry, sender)).toList());
    return Json.bytes(body);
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
