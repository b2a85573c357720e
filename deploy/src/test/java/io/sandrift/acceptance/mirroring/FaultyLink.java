package io.sandrift.acceptance.mirroring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.load.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The HTTP proxy through which the other site reaches one site. Unlike a proxy for TCP, it sees
 * whole requests, so it can repeat them and count each fault that hits one. Safe for all threads.
 */
final class FaultyLink implements AutoCloseable {
  private static final int MAX_DELAY_MILLIS = 400;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int THROTTLED_PARTS = 8;
  private static final Set<String> HEADERS_OF_ONE_HOP =
      Set.of("connection", "content-length", "expect", "host", "transfer-encoding", "upgrade");

  /** Faults that fail a call are rarer, or hardly any round would end. */
  private enum Fault {
    NONE(45),
    DELAYED_REQUEST(9),
    DELAYED_ANSWER(9),
    THROTTLED_ANSWER(9),
    REPEATED_REQUEST(9),
    REQUEST_REPEATED_LATER(9),
    OVERTAKEN_REQUEST(2),
    DROPPED_REQUEST(2),
    DROPPED_ANSWER(2),
    TRUNCATED_ANSWER(2),
    GARBLED_ANSWER(2);

    final int percent;

    Fault(int percent) {
      this.percent = percent;
    }
  }

  private static final List<Fault> WEIGHTED =
      Stream.of(Fault.values())
          .flatMap(fault -> Collections.nCopies(fault.percent, fault).stream())
          .toList();

  /** Holds back the requests for one volume's data, until it is closed. */
  final class Stall implements AutoCloseable {
    private final String volumeId;
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile boolean hasHit;

    private Stall(String volumeId) {
      this.volumeId = volumeId;
    }

    boolean hasHit() {
      return hasHit;
    }

    private void pass(String path, String body) throws InterruptedException {
      if (path.endsWith("/data") && body.contains(volumeId)) {
        hasHit = true;
        released.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
    }

    @Override
    public void close() {
      stalls.remove(this);
      released.countDown();
    }
  }

  private final FaultySite site;
  private final RunJournal journal;
  private final Random random;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<HttpServer> listeners = new ArrayList<>();
  private final Set<Stall> stalls = ConcurrentHashMap.newKeySet();
  private final AtomicInteger requestsIntoCuts = new AtomicInteger();
  private volatile boolean isCut;

  FaultyLink(FaultySite site, long seed, RunJournal journal) throws IOException {
    this.site = site;
    this.journal = journal;
    this.random = new Random(seed);
    for (Server server : site.cluster().servers()) {
      HttpServer listener =
          HttpServer.create(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next()), 0);
      listener.createContext("/", exchange -> serve(exchange, server));
      listener.setExecutor(threads);
      listener.start();
      listeners.add(listener);
    }
  }

  /** Returns a URL for each server. */
  List<String> addresses() {
    return listeners.stream()
        .map(listener -> "http://127.0.0.1:" + listener.getAddress().getPort())
        .toList();
  }

  void setCut(boolean isCut) {
    this.isCut = isCut;
  }

  int requestsIntoCuts() {
    return requestsIntoCuts.get();
  }

  Stall stall(String volumeId) {
    Stall stall = new Stall(volumeId);
    stalls.add(stall);
    return stall;
  }

  /** An exchange that ends with an exception, or without an answer, loses its connection. */
  private void serve(HttpExchange exchange, Server server) throws IOException {
    try (exchange) {
      site.countTraffic();
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (isCut) {
        requestsIntoCuts.incrementAndGet();
        return;
      }
      for (Stall stall : stalls) {
        stall.pass(exchange.getRequestURI().getPath(), new String(body, ISO_8859_1));
      }
      relay(exchange, copyOf(exchange, body, server), draw());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Fault draw() {
    return journal.areFaultsAllowed() ? WEIGHTED.get(random.nextInt(WEIGHTED.size())) : Fault.NONE;
  }

  private void relay(HttpExchange exchange, HttpRequest request, Fault fault)
      throws IOException, InterruptedException {
    switch (fault) {
      case DELAYED_REQUEST -> Thread.sleep(random.nextInt(20, MAX_DELAY_MILLIS));
      case REPEATED_REQUEST -> sendLater(request, 0);
      case REQUEST_REPEATED_LATER, OVERTAKEN_REQUEST -> sendLater(request, random.nextInt(15_000));
      default -> {}
    }
    if (fault == Fault.DROPPED_REQUEST || fault == Fault.OVERTAKEN_REQUEST) {
      count(fault, request);
      return;
    }
    HttpResponse<byte[]> answer = client.send(request, HttpResponse.BodyHandlers.ofByteArray());
    if (answer.body().length == 0) {
      answer(exchange, answer, Fault.NONE);
    } else {
      count(fault, request);
      answer(exchange, answer, fault);
    }
  }

  private void answer(HttpExchange exchange, HttpResponse<byte[]> answer, Fault fault)
      throws IOException, InterruptedException {
    byte[] body = answer.body();
    switch (fault) {
      case DROPPED_ANSWER -> throw new IOException("the answer is dropped");
      case DELAYED_ANSWER -> Thread.sleep(random.nextInt(20, MAX_DELAY_MILLIS));
      case GARBLED_ANSWER -> body[random.nextInt(body.length)] ^= (byte) (1 << random.nextInt(8));
      default -> {}
    }
    answer.headers().map().entrySet().stream()
        .filter(header -> isForwarded(header.getKey()))
        .forEach(header -> exchange.getResponseHeaders().put(header.getKey(), header.getValue()));
    exchange.sendResponseHeaders(answer.statusCode(), body.length == 0 ? -1 : body.length);
    OutputStream out = exchange.getResponseBody();
    if (fault == Fault.TRUNCATED_ANSWER) {
      out.write(body, 0, random.nextInt(body.length));
      out.flush();
      throw new IOException("the answer is truncated");
    }
    int part = fault == Fault.THROTTLED_ANSWER ? body.length / THROTTLED_PARTS + 1 : body.length;
    for (int at = 0; at < body.length; at += part) {
      Thread.sleep(at == 0 ? 0 : MAX_DELAY_MILLIS / THROTTLED_PARTS);
      out.write(body, at, Math.min(part, body.length - at));
      out.flush();
    }
  }

  private void count(Fault fault, HttpRequest request) {
    if (fault != Fault.NONE) {
      journal.countFault(fault, site.name() + " " + request.uri().getPath());
    }
  }

  private void sendLater(HttpRequest request, long millis) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              if (!threads.isShutdown()) {
                client.sendAsync(request, HttpResponse.BodyHandlers.discarding());
              }
            });
  }

  private static HttpRequest copyOf(HttpExchange exchange, byte[] body, Server server) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + server.admin() + exchange.getRequestURI()))
            .timeout(TIMEOUT)
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    exchange.getRequestHeaders().entrySet().stream()
        .filter(header -> isForwarded(header.getKey()))
        .forEach(header -> request.header(header.getKey(), header.getValue().get(0)));
    return request.build();
  }

  private static boolean isForwarded(String header) {
    return !HEADERS_OF_ONE_HOP.contains(header.toLowerCase(Locale.ROOT));
  }

  @Override
  public void close() {
    listeners.forEach(listener -> listener.stop(0));
    threads.shutdownNow();
  }
}
