package io.sandrift.volume.cli.mirroring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.mirroring.MirrorRole;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import picocli.CommandLine;

/** An admin API that gives prepared answers, and runs the mirror commands against itself. */
final class ScriptedSite implements AutoCloseable {

  static final Instant SYNCED = Instant.parse("2027-01-04T09:00:00Z");

  private final HttpServer server;
  private final Map<String, Deque<Answer>> answers = new ConcurrentHashMap<>();
  private final Map<String, JsonNode> requests = new ConcurrentHashMap<>();
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();

  private record Answer(int status, Object body) {}

  record Result(int exitCode, String out, String err) {}

  ScriptedSite() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  /** A healthy mirror of two volumes, with a lag of 21 s. */
  static ObjectNode mirror(String name, MirrorRole role, MirrorRole peerRole) {
    return AnswerJson.write(
        new MirrorView(
            name,
            "west",
            "east",
            OpenEnum.of(role),
            OpenEnum.of(peerRole),
            1,
            1L,
            OpenEnum.of(MirrorView.State.OK),
            null,
            "",
            List.of(),
            SYNCED,
            21L,
            30,
            86_400,
            "",
            List.of("db", "log"),
            List.of(),
            List.of(new MirrorView.Point("mirror-1", SYNCED.minus(Duration.ofDays(5)), 2, false)),
            role == MirrorRole.STANDBY ? "mirror-1" : null,
            null,
            null,
            null,
            0));
  }

  /** Adds answers to a route, such as {@code GET /v1/mirrors}. Its last answer is repeated. */
  void answer(String route, Object... bodies) {
    Stream.of(bodies).forEach(body -> add(route, new Answer(200, body)));
  }

  void refuse(String route, String type) {
    add(route, new Answer(409, Map.of("type", "urn:sandrift:problem:" + type, "detail", type)));
  }

  private void add(String route, Answer answer) {
    answers.computeIfAbsent(route, any -> new ConcurrentLinkedDeque<>()).add(answer);
  }

  /** The body of the last request to each route. */
  Map<String, JsonNode> requests() {
    return requests;
  }

  int count(String route) {
    return counts.getOrDefault(route, 0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String route = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
      counts.merge(route, 1, Integer::sum);
      requests.put(route, Json.MAPPER.readTree(exchange.getRequestBody()));
      Deque<Answer> queue =
          answers.getOrDefault(route, new ArrayDeque<>(List.of(new Answer(404, Map.of()))));
      Answer answer = queue.size() > 1 ? queue.remove() : queue.element();
      byte[] body = Json.bytes(answer.body());
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private String address() {
    return "--admin=127.0.0.1:" + server.getAddress().getPort();
  }

  MirrorApi api() {
    return CommandLine.populateCommand(new MirrorMixin(), address()).api();
  }

  Result run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        new CommandLine(new MirrorCommand())
            .setExecutionExceptionHandler(CommandFailure.handler())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(
                Stream.concat(Stream.of(arguments), Stream.of(address())).toArray(String[]::new));
    return new Result(exitCode, out.toString(), err.toString());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
