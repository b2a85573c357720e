package io.sandrift.server.monitoring.notify.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.transport.DeliveryException.Suspect;
import io.sandrift.volume.http.HttpAnswer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Decides whether a collector's answer with a status of 2xx means that it has all entries. Several
 * answer so although they have dropped some, or all. Does no I/O.
 */
final class AuditReceipts {

  private AuditReceipts() {}

  /**
   * @param place names the receiver in a message
   */
  static void require(Channel.Format format, HttpAnswer answer, String place)
      throws DeliveryException {
    JsonNode json = AuditJson.parse(new String(answer.body(), StandardCharsets.UTF_8));
    switch (format) {
      case OTLP -> requireOtlp(answer, json, place);
      case ELASTIC -> requireElastic(json, place);
      case SPLUNK -> {
        if (json.path("code").asInt(-1) != 0) {
          throw foreign(place, "Splunk's HTTP Event Collector");
        }
      }
      default -> {
        if (json.has("partialSuccess")) {
          throw new DeliveryException(
              place
                  + " expects OpenTelemetry's logs, and drops others; add the channel again with --format otlp");
        }
      }
    }
  }

  private static void requireOtlp(HttpAnswer answer, JsonNode json, String place)
      throws DeliveryException {
    long rejected;
    try {
      rejected =
          json.isObject()
              ? json.at("/partialSuccess/rejectedLogRecords").asLong()
              : Otlp.rejectedRecords(answer.body());
    } catch (IOException e) {
      throw foreign(place, "a receiver of OpenTelemetry's logs");
    }
    if (rejected != 0) {
      throw new DeliveryException(
          place + " rejected " + rejected + " of the entries; check its log", Suspect.CONTENT);
    }
  }

  private static void requireElastic(JsonNode json, String place) throws DeliveryException {
    boolean hasErrors = json.path("errors").asBoolean(true);
    if (hasErrors && json.path("items").isEmpty()) {
      throw foreign(place, "Elasticsearch's bulk API");
    }
    for (JsonNode item : json.path("items")) {
      int status = item.at("/create/status").asInt();
      // A conflict means that it has this entry from an earlier attempt.
      if (hasErrors && status / 100 != 2 && status != 409) {
        throw new DeliveryException(
            "%s didn't store an entry (%d %s); check the index, and the user's rights"
                .formatted(place, status, item.at("/create/error/type").asText()),
            status == 400 ? Suspect.CONTENT : Suspect.RECEIVER);
      }
    }
  }

  private static DeliveryException foreign(String place, String expected) {
    return new DeliveryException(
        place + " doesn't answer like " + expected + "; check the URL, and the channel's format");
  }
}
