package io.sandrift.server.admin.query;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Daemons;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.ProblemView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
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
 * Sends and serves typed queries between the admin APIs of servers, over {@link PeerRpc}. They
 * fetch data that only another server has, so that any server can answer for the whole cluster.
 * Safe for all threads that may block; never use it on an event loop.
 */
public final class PeerQueries implements AutoCloseable {

  /** Fits a request that has failed, but not a status that only lacks one server's part. */
  private static final String RETRY_ADVICE = "; try again later";

  private static final Logger log = LoggerFactory.getLogger(PeerQueries.class);
  private static final Duration MAX_WAIT = Duration.ofSeconds(50);
  private static final int THREADS = 4;
  private static final int MAX_WAITING = 256;

  /** An answer is the only field of an object that begins like this. A problem is sent as it is. */
  private static final byte[] ANSWER_START = "{\"answer\":".getBytes(StandardCharsets.UTF_8);

  /** The query of a topic that has no arguments. */
  public record Nothing() {}

  /** Answers one topic; on a thread of its own, so it may wait a bounded time. */
  @FunctionalInterface
  public interface Answer<Q, A> {
    /**
     * @param from the calling server
     * @throws Problem passed on to the caller, which treats it as its own
     */
    A answer(ServerId from, Q query) throws Exception;
  }

  /**
   * What one server answered.
   *
   * @param view its answer, or null if there is none
   * @param missing why there is none, in words; empty if there is one
   */
  public record Reply<A>(@Nullable A view, String missing) {}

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

  /** A topic in the JSON of the admin API, which omits nulls. Names are {@code admin.<what>}. */
  public static <Q, A> Topic<Q, A> topic(String name, Class<Q> query, Class<A> answer) {
    return new Topic<>(name, Topic.binary(name).version(), codec(query), codec(answer));
  }

  private static <T> Topic.Codec<T> codec(Class<T> type) {
    return new Topic.Codec<>(
        AnswerJson::bytes,
        bytes -> {
          try {
            return AnswerJson.read(bytes, type);
          } catch (IOException e) {
            throw new PeerException(
                PeerException.Reason.REFUSED, "no " + type.getSimpleName() + ": " + e.getMessage());
          }
        });
  }

  /** Answers a topic from now on. */
  public <Q, A> void serve(Topic<Q, A> topic, Answer<Q, A> answer) {
    answering.serve(
        enveloped(topic),
        (from, query) -> CompletableFuture.completedFuture(reply(topic, from, query, answer)));
  }

  /**
   * Asks one server, and waits. The deadline grows while either server is short of processor time.
   *
   * @throws Problem the server's own, or 504 if it gave no answer
   */
  public <Q, A> A ask(ServerId server, Topic<Q, A> topic, Q query, Duration deadline) {
    return unwrap(
        server, topic, asking.ask(server, enveloped(topic), query, deadline), backstop(deadline));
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
  public <Q, A> Map<ServerId, Reply<A>> askAll(
      Collection<ServerId> servers, Topic<Q, A> topic, Q query, Duration deadline) {
    return beginAll(servers, topic, query, deadline).get();
  }

  /** As {@link #askAll}, but waits only when the replies are taken. */
  <Q, A> Supplier<Map<ServerId, Reply<A>>> beginAll(
      Collection<ServerId> servers, Topic<Q, A> topic, Q query, Duration deadline) {
    Map<ServerId, CompletableFuture<byte[]>> asked = new LinkedHashMap<>();
    byte[] request = topic.question().encoder().apply(query);
    for (ServerId server : servers) {
      asked.put(server, asking.ask(server, Topic.binary(topic.name()), request, deadline));
    }
    long end = System.nanoTime() + deadline.toNanos();
    return () -> replies(topic, asked, end);
  }

  private static <A> Map<ServerId, Reply<A>> replies(
      Topic<?, A> topic, Map<ServerId, CompletableFuture<byte[]>> asked, long end) {
    Map<ServerId, Reply<A>> replies = new LinkedHashMap<>();
    asked.forEach(
        (server, future) -> {
          Duration left = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
          try {
            replies.put(server, new Reply<>(unwrap(server, topic, future, left), ""));
          } catch (Problem problem) {
            replies.put(
                server,
                new Reply<>(null, String.valueOf(problem.getMessage()).replace(RETRY_ADVICE, "")));
          }
        });
    return replies;
  }

  /** Stops the queries being answered. */
  @Override
  public void close() {
    threads.shutdownNow();
  }

  /** The topic, with its answer or problem left as bytes. */
  private static <Q> Topic<Q, byte[]> enveloped(Topic<Q, ?> topic) {
    return new Topic<>(
        topic.name(), topic.version(), topic.question(), Topic.binary(topic.name()).answer());
  }

  private static <Q, A> byte[] reply(
      Topic<Q, A> topic, ServerId from, Q query, Answer<Q, A> answer) {
    try {
      return envelope(topic.answer().encoder().apply(answer.answer(from, query)));
    } catch (Problem problem) {
      return AnswerJson.bytes(problem.view());
    } catch (Exception e) {
      if (!FaultHandler.reportIfBug("The query " + topic, e)) {
        log.error("query {} from {} failed", topic, from, e);
      }
      throw new PeerException(PeerException.Reason.REFUSED, "it failed there; its log says why");
    }
  }

  /** Wraps an answer's JSON. */
  private static byte[] envelope(byte[] answer) {
    return ByteBuffer.allocate(ANSWER_START.length + answer.length + 1)
        .put(ANSWER_START)
        .put(answer)
        .put((byte) '}')
        .array();
  }

  private static <A> A unwrap(
      ServerId server, Topic<?, A> topic, CompletableFuture<byte[]> future, Duration deadline) {
    try {
      return decode(topic, future.get(deadline.toMillis() + 50, TimeUnit.MILLISECONDS));
    } catch (ExecutionException | CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw silent(server, String.valueOf(cause.getMessage()));
    } catch (TimeoutException e) {
      throw silent(server, "no answer in time");
    } catch (IOException | PeerException e) {
      throw silent(server, "its answer can't be read");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw silent(server, "this server is stopping");
    }
  }

  private static <A> A decode(Topic<?, A> topic, byte[] reply) throws IOException {
    int start = ANSWER_START.length;
    if (reply.length > start && Arrays.equals(reply, 0, start, ANSWER_START, 0, start)) {
      return topic.answer().decoder().apply(Arrays.copyOfRange(reply, start, reply.length - 1));
    }
    ProblemView problem = AnswerJson.read(reply, ProblemView.class);
    throw new Problem(
        problem.status() == 0 ? 502 : problem.status(),
        problem.type().replace(Problem.TYPES, ""),
        problem.detail());
  }

  private static Problem silent(ServerId server, String why) {
    return new Problem(
        504, "server-silent", "server " + server + " doesn't answer (" + why + ")" + RETRY_ADVICE);
  }
}
