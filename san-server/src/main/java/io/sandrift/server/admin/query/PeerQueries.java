package io.sandrift.server.admin.query;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Daemons;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and serves JSON queries between the admin APIs of servers, over {@link PeerRpc}. They fetch
 * data that only another server has, so that any server can answer for the whole cluster. Safe for
 * all threads that may block; never use it on an event loop.
 */
public final class PeerQueries implements AutoCloseable {

  /** Fits a request that has failed, but not a status that only lacks one server's part. */
  private static final String RETRY_ADVICE = "; try again later";

  private static final Logger log = LoggerFactory.getLogger(PeerQueries.class);
  private static final Duration MAX_WAIT = Duration.ofSeconds(50);
  private static final int THREADS = 4;
  private static final int MAX_WAITING = 256;

  /** Answers one topic; on a thread of its own, so it may wait a bounded time. */
  @FunctionalInterface
  public interface Answer {
    /**
     * @param from the calling server
     * @throws Problem passed on to the caller, which treats it as its own
     */
    JsonNode answer(ServerId from, JsonNode query) throws Exception;
  }

  /**
   * What one server answered.
   *
   * @param view its answer, or null if there is none
   * @param missing why there is none, in words; empty if there is one
   */
  public record Reply(@Nullable JsonNode view, String missing) {}

  private final PeerRpc asking;
  private final PeerRpc answering;
  private final ThreadPoolExecutor threads;

  public PeerQueries(PeerCalls peers) {
    this.threads = Daemons.pool("admin-peer", THREADS, MAX_WAITING);
    threads.setRejectedExecutionHandler(
        (task, pool) -> {
          throw new RejectedExecutionException("too many queries are waiting; repeat in a moment");
        });
    this.asking = new PeerRpc(peers);
    this.answering = new PeerRpc(peers, threads);
  }

  /** Answers a topic from now on; topics are named {@code admin.<what>}. */
  public void serve(String topic, Answer answer) {
    answering.serve(
        Topic.binary(topic),
        (from, request) -> CompletableFuture.completedFuture(reply(topic, from, request, answer)));
  }

  /**
   * Asks one server, and waits. The deadline grows while either server is short of processor time.
   *
   * @throws Problem the server's own, or 504 if it gave no answer
   */
  public JsonNode ask(ServerId server, String topic, JsonNode query, Duration deadline) {
    return unwrap(
        server,
        asking.ask(server, Topic.binary(topic), bytes(query), deadline),
        backstop(deadline));
  }

  /**
   * The longest wait for a call, whose own timeout grows under load. It ends before an API client
   * times out.
   */
  private static Duration backstop(Duration deadline) {
    return deadline.compareTo(MAX_WAIT) > 0 ? deadline : MAX_WAIT;
  }

  /**
   * Asks all these servers at once, and waits for all of them until the deadline. This deadline
   * doesn't grow under load, so that a starved server doesn't hold up the status that names it.
   */
  public Map<ServerId, Reply> askAll(
      Collection<ServerId> servers, String topic, JsonNode query, Duration deadline) {
    return beginAll(servers, topic, query, deadline).get();
  }

  /** As {@link #askAll}, but waits only when the replies are taken. */
  Supplier<Map<ServerId, Reply>> beginAll(
      Collection<ServerId> servers, String topic, JsonNode query, Duration deadline) {
    Map<ServerId, CompletableFuture<byte[]>> asked = new LinkedHashMap<>();
    byte[] request = bytes(query);
    for (ServerId server : servers) {
      asked.put(server, asking.ask(server, Topic.binary(topic), request, deadline));
    }
    long end = System.nanoTime() + deadline.toNanos();
    return () -> replies(asked, end);
  }

  private static Map<ServerId, Reply> replies(
      Map<ServerId, CompletableFuture<byte[]>> asked, long end) {
    Map<ServerId, Reply> replies = new LinkedHashMap<>();
    asked.forEach(
        (server, future) -> {
          Duration left = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
          try {
            replies.put(server, new Reply(unwrap(server, future, left), ""));
          } catch (Problem problem) {
            replies.put(
                server,
                new Reply(null, String.valueOf(problem.getMessage()).replace(RETRY_ADVICE, "")));
          }
        });
    return replies;
  }

  /** Stops the queries being answered. */
  @Override
  public void close() {
    threads.shutdownNow();
  }

  private static byte[] reply(String topic, ServerId from, byte[] request, Answer answer) {
    try {
      return bytes(envelope(answer.answer(from, Json.MAPPER.readTree(request))));
    } catch (Problem problem) {
      return bytes(problem.view());
    } catch (Exception e) {
      if (!FaultHandler.reportIfBug("The query " + topic, e)) {
        log.error("query {} from {} failed", topic, from, e);
      }
      throw new PeerException(PeerException.Reason.REFUSED, "it failed there; its log says why");
    }
  }

  /** An answer is wrapped in the field {@code answer}; a problem is sent unwrapped. */
  private static JsonNode envelope(JsonNode answer) {
    return Json.MAPPER.createObjectNode().set("answer", answer);
  }

  private static JsonNode unwrap(
      ServerId server, CompletableFuture<byte[]> future, Duration deadline) {
    JsonNode reply;
    try {
      reply = Json.MAPPER.readTree(future.get(deadline.toMillis() + 50, TimeUnit.MILLISECONDS));
    } catch (ExecutionException | CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw silent(server, String.valueOf(cause.getMessage()));
    } catch (TimeoutException e) {
      throw silent(server, "no answer in time");
    } catch (IOException e) {
      throw silent(server, "its answer can't be read");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw silent(server, "this server is stopping");
    }
    if (reply.has("answer")) {
      return reply.path("answer");
    }
    throw new Problem(
        reply.path("status").asInt(502),
        reply.path("type").asText().replace(Problem.TYPES, ""),
        reply.path("detail").asText());
  }

  private static Problem silent(ServerId server, String why) {
    return new Problem(
        504, "server-silent", "server " + server + " doesn't answer (" + why + ")" + RETRY_ADVICE);
  }

  private static byte[] bytes(JsonNode node) {
    return node.toString().getBytes(StandardCharsets.UTF_8);
  }
}
