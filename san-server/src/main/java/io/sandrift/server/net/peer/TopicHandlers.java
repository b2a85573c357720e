package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerException.Reason;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * This server's handlers for calls, including the calls that it makes to itself. Safe for all
 * threads.
 */
final class TopicHandlers {

  /** As {@link PeerCalls.BufferHandler}, with the timeout of the {@link CallFrame}. */
  @FunctionalInterface
  interface Handler {
    CompletableFuture<byte[]> handle(ServerId from, int timeoutMillis, ByteBuf request);
  }

  private record Topic(int since, Handler handler) {}

  private final ServerId self;
  private final Map<String, Topic> topics = new ConcurrentHashMap<>();

  TopicHandlers(ServerId self) {
    this.self = self;
  }

  /**
   * Answers a topic from now on; see {@link PeerCalls#serve}.
   *
   * @param since the version of the protocol that a caller has to speak
   */
  void serve(String name, int since, Handler handler) {
    if (topics.putIfAbsent(name, new Topic(since, handler)) != null) {
      throw new IllegalStateException("topic " + name + " has a handler already");
    }
  }

  /**
   * Passes a call to the topic's handler.
   *
   * @param version the protocol version of the caller's connection
   * @param request released here, or by the handler
   * @param listener notified on any thread
   */
  void answer(
      ServerId from,
      int version,
      String name,
      int timeoutMillis,
      ByteBuf request,
      PendingCall.Listener listener) {
    Topic topic = topics.get(name);
    if (topic == null) {
      request.release();
      listener.failed(Reason.UNKNOWN_TOPIC, "");
    } else if (version < topic.since) {
      request.release();
      listener.failed(Reason.OLDER_VERSION, tooOld(from, self));
    } else {
      handle(topic.handler, from, timeoutMillis, request)
          .whenComplete(
              (answer, failure) -> {
                if (failure == null) {
                  listener.answered(answer);
                } else {
                  failed(failure, listener);
                }
              })
          .exceptionally(FaultHandler::endOfChain);
    }
  }

  /** Runs the handler. An exception that it throws becomes a failed answer. */
  private static CompletableFuture<byte[]> handle(
      Handler handler, ServerId from, int timeoutMillis, ByteBuf request) {
    try {
      return handler.handle(from, timeoutMillis, request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * A handler's {@link PeerException} is reported as a refusal, since its reason concerns a third
   * server.
   */
  private static void failed(Throwable failure, PendingCall.Listener listener) {
    Throwable cause = FaultHandler.unwrapped(failure);
    if (cause instanceof PeerException) {
      listener.failed(Reason.REFUSED, String.valueOf(cause.getMessage()));
    } else {
      listener.failed(Reason.FAILED, cause.toString());
    }
  }

  /** Explains that one of two servers is too old for a feature. */
  static String tooOld(ServerId older, ServerId newer) {
    return "server " + older + " has an older version than server " + newer + "; upgrade it first";
  }
}
