package io.sandrift.server.monitoring.notify.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.transport.DeliveryException.Suspect;
import io.sandrift.volume.http.HttpSenders;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The formats of the audit log, against {@link MockCollectors}. */
@Timeout(60)
class CollectorsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String HEADERS =
      "Authorization: Splunk %1$s\r\n\r\ndd-api-key:%1$s\r\n".formatted(MockCollectors.TOKEN);
  private static final ChannelTransport TRANSPORT =
      new ChannelTransport(
          new ServerId("a"), () -> "", TIMEOUT, new HttpSenders(TIMEOUT, Map.of()));

  private final MockCollectors collectors = new MockCollectors();

  CollectorsTest() throws IOException {}

  @AfterEach
  void stop() {
    collectors.close();
  }

  private static JsonNode entry(Instant at, String summary) {
    return AuditJson.event(AuditKind.SERVER, at, "a", "joined", "b", summary);
  }

  private void send(Channel.Format format, String path, JsonNode... entries)
      throws DeliveryException {
    Channel channel =
        new Channel(
            "logs",
            Instant.EPOCH,
            Channel.Kind.AUDIT_WEBHOOK,
            "",
            "",
            "",
            "lab",
            false,
            format,
            0,
            null);
    TRANSPORT.forward(
        channel, List.of(entries), List::of, Webhook.secret(collectors.url(path), HEADERS));
  }

  @ParameterizedTest
  @CsvSource({
    "OTLP, /otlp/v1/logs",
    "OTLP, /datadog/v1/logs",
    "OTLP, /v1/logs",
    "SPLUNK, /services/collector/event",
    "ELASTIC, /audit/_bulk",
    "LINES, /lines"
  })
  void eachEntryIsOneEventHoweverOld(Channel.Format format, String path) throws Exception {
    Instant now = Instant.now();

    send(format, path, entry(now, "größer"), entry(now.minus(Duration.ofDays(30)), "old"));

    assertThat(collectors.events)
        .extracting(event -> event.path("label").asText() + " " + event.path("summary").asText())
        .containsExactly("lab größer", "lab old");
  }

  @ParameterizedTest
  @CsvSource({
    "OTLP, /otlp/v1/logs",
    "OTLP, /v1/logs",
    "SPLUNK, /services/collector/event",
    "ELASTIC, /audit/_bulk"
  })
  void anEntryThatIsNotStoredIsARefusal(Channel.Format format, String path) {
    JsonNode tooLong = entry(Instant.now(), "x".repeat(MockCollectors.MAX_EVENT_CHARACTERS));

    assertThatThrownBy(() -> send(format, path, entry(Instant.now(), "short"), tooLong))
        .isInstanceOfSatisfying(
            DeliveryException.class, e -> assertThat(e.suspect()).isEqualTo(Suspect.CONTENT));
  }

  @Test
  void aBusyIndexHasRefusedNothing() {
    assertThatThrownBy(
            () -> send(Channel.Format.ELASTIC, "/busy/_bulk", entry(Instant.now(), "one")))
        .hasMessageContaining("429 es_rejected_execution_exception")
        .isInstanceOfSatisfying(
            DeliveryException.class, e -> assertThat(e.suspect()).isEqualTo(Suspect.RECEIVER));
  }

  @Test
  void anIndexStoresARepeatOnce() throws Exception {
    JsonNode entry = entry(Instant.now(), "one");
    send(Channel.Format.ELASTIC, "/audit/_bulk", entry);

    send(Channel.Format.ELASTIC, "/audit/_bulk", entry);

    assertThat(collectors.events).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "JSON, /loki/api/v1/push, /otlp/v1/logs",
    "JSON, /v1/logs, --format otlp",
    "OTLP, /sign-in, doesn't answer like",
    "SPLUNK, /sign-in, doesn't answer like",
    "ELASTIC, /sign-in, doesn't answer like"
  })
  void aSuccessThatStoresNothingIsAFailure(Channel.Format format, String path, String advice) {
    assertThatThrownBy(() -> send(format, path, entry(Instant.now(), "one")))
        .hasMessageContaining(advice);
  }

  @ParameterizedTest
  @CsvSource({
    "https://logs/otlp/v1/logs, OTLP",
    "https://logs:8088/services/collector, SPLUNK",
    "https://logs:8088/services/collector/event/1.0, SPLUNK",
    "https://ann:pw@logs/audit/_bulk?pipeline=p, ELASTIC",
    "https://logs/hook?then=/_bulk, JSON"
  })
  void theUrlSuggestsTheFormat(String url, Channel.Format format) {
    assertThat(CollectorUrls.defaultFormat(url)).isEqualTo(format);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://logs/loki/api/v1/push",
        "https://logs:8088/services/collector/raw?channel=1",
        "https://http-intake.logs.example.com/api/v2/logs"
      })
  void anEndpointThatLosesEntriesIsNamed(String url) {
    assertThat(CollectorUrls.objection(url)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hidden-part", "X-Key: hidden-part-ü", "Host: hidden-part", "X-Key:"})
  void aWrongHeaderIsRefusedWithoutItsValue(String header) {
    assertThatThrownBy(() -> Webhook.secret("https://logs/", header))
        .hasMessageContaining("header")
        .hasMessageNotContaining("hidden-part");
  }

  @Test
  void aUrlBringsNoHeaders() {
    assertThatThrownBy(() -> Webhook.secret("https://logs/\nX-Key: 1", ""))
        .hasMessageContaining("the URL is not");
  }
}
