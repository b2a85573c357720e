package io.sandrift.server.net.peer;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Typed remote procedure calls between servers: sends and serves requests by {@link Topic}.
 * Requests and responses arrive on one executor. The data path uses {@link PeerMessages} instead.
 * Thread-safe.
 */
public final class PeerRpc {

  /** Answers the requests of one topic. */
  @FunctionalInterface
  public interface Handler<Q, A> {

    /**
     * @param from the server that asks; its identity was proven
     * @return fails with {@link PeerException} to refuse, and its message reaches the caller
     */
    CompletableFuture<A> answer(ServerId from, Q question);
  }

  private final PeerCalls peers;
  private final Executor thread;

  /**
   * Requests and responses arrive on an event loop, so handlers and dependent actions must not
   * block.
   */
  public PeerRpc(PeerCalls peers) {
    this(peers, Runnable::run);
  }

  /** Once the worker is closed, calls in both directions fail at once. */
  public PeerRpc(PeerCalls peers, Worker thread) {
    this(
        peers,
        task -> {
          if (!thread.offer(task)) {
            throw new RejectedExecutionException("the server stops");
          }
        });
  }

  /** If the executor rejects a request, the caller is told its reason. */
  public PeerRpc(PeerCalls peers, Executor thread) {
    this.peers = peers;
    this.thread = thread;
  }

  /** See {@link PeerCalls#withLargeFrames}. */
  public PeerRpc withLargeFrames() {
    return new PeerRpc(peers.withLargeFrames(), thread);
  }

  /** Asks one server, which may be this one. Fails with {@link PeerException}. */
  public <Q, A> CompletableFuture<A> ask(
      ServerId server, Topic<Q, A> topic, Q question, Duration deadline) {
    CompletableFuture<A> outcome = new CompletableFuture<>();
    byte[] request = topic.question().encoder().apply(question);
    forward(
        calls(topic)
            .call(server, topic.name(), request, deadline)
            .thenApplyAsync(topic.answer().decoder(), thread),
        outcome);
    return outcome;
  }

  /** Asks several servers at once; completes with the answers that came in time. */
  public <Q, A> CompletableFuture<Map<ServerId, A>> askAll(
      Collection<ServerId> servers, Topic<Q, A> topic, Q question, Duration deadline) {
    Map<ServerId, CompletableFuture<A>> asked = new LinkedHashMap<>();
    servers.forEach(server -> asked.put(server, ask(server, topic, question, deadline)));
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .handleAsync(
            (done, someFailed) -> {
              Map<ServerId, A> answers = new LinkedHashMap<>();
              asked.forEach(
                  (server, answer) -> {
                    if (!answer.isCompletedExceptionally()) {
                      answers.put(server, answer.join());
                    }
                  });
              return answers;
            },
            thread);
  }

  /**
   * Answers a topic from now on. A call that expires while it waits for the executor is refused.
   *
   * @throws IllegalStateException if the topic has a handler already
   */
  public <Q, A> void serve(Topic<Q, A> topic, Handler<Q, A> handler) {
    calls(topic)
        .serveQueued(
            topic.name(),
            (from, request, hasExpired) -> {
              CompletableFuture<byte[]> reply = new CompletableFuture<>();
              try {
                thread.execute(
                    () -> {
                      if (hasExpired.getAsBoolean()) {
                        reply.completeExceptionally(
                            refusal("the server is busy, and the call has expired in its queue"));
                      } else {
                        forward(answer(topic, handler, from, request), reply);
                      }
                    });
              } catch (RejectedExecutionException e) {
                reply.completeExceptionally(refusal(String.valueOf(e.getMessage())));
              }
              return reply;
            });
  }

  private static <Q, A> CompletableFuture<byte[]> answer(
      Topic<Q, A> topic, Handler<Q, A> handler, ServerId from, byte[] request) {
    boolean isDecoded = false;
    try {
      Q question = topic.question().decoder().apply(request);
      isDecoded = true;
      return handler.answer(from, question).thenApply(topic.answer().encoder());
    } catch (RuntimeException e) {
      if (isDecoded) { // a malformed request is no bug of this server
        FaultHandler.reportIfBug("Answering another server", e);
      }
      return CompletableFuture.failedFuture(e instanceof PeerException ? e : refusal(e.toString()));
    }
  }

  private PeerCalls calls(Topic<?, ?> topic) {
    return topic.version() == Topic.ANY_VERSION ? peers : peers.since(topic.version());
  }

  /** Passes a failure on without the wrappers of futures, because people read its message. */
  private static <T> void forward(CompletableFuture<T> source, CompletableFuture<T> target) {
    source
        .whenComplete(
            (value, failure) -> {
              if (failure == null) {
                target.complete(value);
              } else {
                target.completeExceptionally(FaultHandler.unwrapped(failure));
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private static PeerException refusal(String why) {
    return new PeerException(PeerException.Reason.REFUSED, why);
  }
}
