package io.sandrift.volume.cli.sso;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.volume.api.sso.LoopbackRedirect;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Waits on loopback for the browser that the provider sends back. Any page or local user can send a
 * request here, so only one with the sign-in's state counts.
 *
 * <p>It holds the port at every address of {@code localhost}. Another user who listened at one
 * could send the browser on to a sign-in of their own, and would get this person's token.
 */
final class RedirectListener implements AutoCloseable {
  private final List<HttpServer> servers = new ArrayList<>();
  private final String state;
  private final BlockingQueue<Map<String, String>> answers = new ArrayBlockingQueue<>(1);

  /**
   * @param hosts IP addresses; see {@link #localhost}
   * @throws CommandFailure if the port is in use at one of them
   */
  RedirectListener(List<String> hosts, int port, String state) {
    this.state = state;
    try {
      for (String host : hosts) {
        HttpServer http = HttpServer.create(new InetSocketAddress(host, port), 0);
        servers.add(http);
        http.createContext(LoopbackRedirect.PATH, this::handle);
        http.start();
      }
    } catch (IOException e) {
      close();
      throw new CommandFailure(
          ExitCode.FAILURE,
          "can't wait for the browser on port %d (%s); end any other 'sandrift login', or give a --port that the provider allows"
              .formatted(port, e.getMessage()),
          e);
    }
  }

  /** The addresses at which a browser tries {@code localhost} on this machine. */
  static List<String> localhost() {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) == null
          ? List.of("127.0.0.1")
          : List.of("127.0.0.1", "::1");
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILURE, "can't list this machine's addresses (" + e.getMessage() + ")", e);
    }
  }

  /** Returns the fields of the provider's answer. */
  Map<String, String> await(Duration timeout) {
    try {
      Map<String, String> answer = answers.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (answer == null) {
        throw TokenPolling.timedOut();
      }
      return answer;
    } catch (InterruptedException e) {
      throw TokenPolling.interrupted(e);
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    Map<String, String> fields = query(exchange.getRequestURI());
    boolean isOurs = state.equals(fields.get("state"));
    byte[] page =
        (isOurs
                ? "You can close this tab. 'sandrift login' shows the result.\n"
                : "This isn't the sign-in that 'sandrift login' waits for. Open the address that it shows.\n")
            .getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(isOurs ? 200 : 400, page.length);
      exchange.getResponseBody().write(page);
    } finally {
      // After the page, since the command then closes this listener.
      if (isOurs) {
        answers.offer(fields);
      }
    }
  }

  static Map<String, String> query(URI url) {
    Map<String, String> fields = new HashMap<>();
    for (String field : Objects.toString(url.getRawQuery(), "").split("&", -1)) {
      String[] parts = field.split("=", 2);
      if (parts.length == 2) {
        fields.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      }
    }
    return fields;
  }

  @Override
  public void close() {
    servers.forEach(http -> http.stop(0));
  }
}
