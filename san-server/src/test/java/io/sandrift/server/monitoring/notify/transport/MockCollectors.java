package io.sandrift.server.monitoring.notify.transport;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.audit.AuditJson;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/** The endpoints of several log collectors on loopback, which answer as their manuals describe. */
final class MockCollectors implements AutoCloseable {
  static final String TOKEN = "4f2a";

  /** A collector refuses a longer event, each in its own way. */
  static final int MAX_EVENT_CHARACTERS = 2000;

  private record Answer(int status, String body) {}

  private record LogRecord(Instant time, String body) {}

  /** The entries of the stored events. */
  final List<JsonNode> events = new CopyOnWriteArrayList<>();

  private final Set<String> documentIds = new HashSet<>();
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

  MockCollectors() throws IOException {
    serve("/v1/logs", this::openTelemetryCollector);
    serve("/otlp/v1/logs", this::loki);
    serve("/loki/api/v1/push", (headers, body) -> new Answer(204, ""));
    serve("/datadog/v1/logs", this::datadog);
    serve("/services/collector/event", this::splunk);
    serve("/audit/_bulk", (headers, body) -> elastic(body, false));
    serve("/busy/_bulk", (headers, body) -> elastic(body, true));
    serve("/sign-in", (headers, body) -> new Answer(200, "<html>Sign in</html>"));
    serve(
        "/lines",
        (headers, body) -> {
          events.addAll(lines(body));
          return new Answer(200, "");
        });
    server.start();
  }

  String url(String path) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + path;
  }

  private void serve(String path, BiFunction<Headers, byte[], Answer> endpoint) {
    server.createContext(
        path,
        exchange -> {
          Answer answer =
              endpoint.apply(
                  exchange.getRequestHeaders(), exchange.getRequestBody().readAllBytes());
          byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  /** It ignores unknown fields of JSON, and reports rejected records in a successful answer. */
  private Answer openTelemetryCollector(Headers headers, byte[] body) {
    if (!isProtobuf(headers)) {
      return new Answer(200, "{\"partialSuccess\":{}}");
    }
    char rejected = 0;
    for (LogRecord record : records(body)) {
      if (record.body().length() > MAX_EVENT_CHARACTERS) {
        rejected++;
      } else {
        events.add(AuditJson.parse(record.body()));
      }
    }
    return new Answer(200, rejected == 0 ? "\n\0" : "\n\2\10" + rejected);
  }

  /** It stores the valid records, and answers 400 if any was too long, or too far behind. */
  private Answer loki(Headers headers, byte[] body) {
    int status = isProtobuf(headers) ? 204 : 400;
    Instant newest = Instant.EPOCH;
    for (LogRecord record : records(body)) {
      if (record.body().length() > MAX_EVENT_CHARACTERS
          || record.time().isBefore(newest.minus(Duration.ofHours(1)))) {
        status = 400;
      } else {
        newest = record.time();
        events.add(AuditJson.parse(record.body()));
      }
    }
    return new Answer(status, "");
  }

  /** It accepts records that are older than 18 hours, and drops them. */
  private Answer datadog(Headers headers, byte[] body) {
    if (!TOKEN.equals(headers.getFirst("dd-api-key")) || !isProtobuf(headers)) {
      return new Answer(403, "");
    }
    records(body).stream()
        .filter(record -> record.time().isAfter(Instant.now().minus(Duration.ofHours(18))))
        .forEach(record -> events.add(AuditJson.parse(record.body())));
    return new Answer(202, "{}");
  }

  /** It stores the events before the first invalid one. */
  private Answer splunk(Headers headers, byte[] body) {
    if (!("Splunk " + TOKEN).equals(headers.getFirst("Authorization"))) {
      return new Answer(401, "{\"code\":2}");
    }
    for (JsonNode line : lines(body)) {
      if (!line.has("event")
          || !line.path("time").isNumber()
          || line.toString().length() > MAX_EVENT_CHARACTERS) {
        return new Answer(400, "{\"code\":6}");
      }
      events.add(line.path("event"));
    }
    return new Answer(200, "{\"text\":\"Success\",\"code\":0}");
  }

  /** A data stream takes only the action create, with a timestamp. Failures are in the items. */
  private Answer elastic(byte[] body, boolean isBusy) {
    ObjectNode answer = Json.MAPPER.createObjectNode().put("errors", false);
    ArrayNode items = answer.putArray("items");
    List<JsonNode> lines = lines(body);
    for (int i = 0; i < lines.size(); i += 2) {
      JsonNode document = lines.get(i + 1);
      ObjectNode item = items.addObject().putObject("create");
      if (isBusy) {
        item.put("status", 429).putObject("error").put("type", "es_rejected_execution_exception");
      } else if (!lines.get(i).has("create")
          || !document.has("@timestamp")
          || document.toString().length() > MAX_EVENT_CHARACTERS) {
        item.put("status", 400);
      } else if (documentIds.add(lines.get(i).at("/create/_id").asText())) {
        item.put("status", 201);
        events.add(document.path("sandrift"));
        continue;
      } else {
        item.put("status", 409);
      }
      answer.put("errors", true);
    }
    return new Answer(200, answer.toString());
  }

  private static List<JsonNode> lines(byte[] body) {
    return new String(body, StandardCharsets.UTF_8).lines().map(AuditJson::parse).toList();
  }

  private static boolean isProtobuf(Headers headers) {
    return "application/x-protobuf".equals(headers.getFirst("Content-Type"));
  }

  private static List<LogRecord> records(byte[] request) {
    ByteBuffer scopeLogs = fields(fields(ByteBuffer.wrap(request), 1).get(0), 2).get(0);
    List<LogRecord> records = new ArrayList<>();
    for (ByteBuffer record : fields(scopeLogs, 2)) {
      long nanos = fields(record, 1).get(0).order(ByteOrder.LITTLE_ENDIAN).getLong();
      ByteBuffer text = fields(fields(record, 5).get(0), 1).get(0);
      records.add(
          new LogRecord(
              Instant.EPOCH.plusNanos(nanos), StandardCharsets.UTF_8.decode(text).toString()));
    }
    return records;
  }

  /** The values of one field in a message of Protocol Buffers. */
  private static List<ByteBuffer> fields(ByteBuffer message, int number) {
    List<ByteBuffer> values = new ArrayList<>();
    for (ByteBuffer rest = message.slice(); rest.hasRemaining(); ) {
      int tag = varint(rest);
      int next = (tag & 7) == 1 ? Long.BYTES : varint(rest);
      int length = (tag & 7) == 0 ? 0 : next;
      if (tag >> 3 == number) {
        values.add(rest.slice(rest.position(), length));
      }
      rest.position(rest.position() + length);
    }
    return values;
  }

  private static int varint(ByteBuffer bytes) {
    byte first = bytes.get();
    return first >= 0 ? first : (first & 0x7f) | varint(bytes) << 7;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
