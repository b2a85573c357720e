package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The transport of {@link PeerRpc}: requests to other servers as bytes, each with one answer. Safe
 * for all threads.
 *
 * <p>A call to this very server runs its handler here. The future fails with {@link PeerException}
 * when the peer can't be reached, has no such handler, refuses, or gives no answer in time; whether
 * it has acted is then unknown, unless the exception says so.
 */
public interface PeerCalls {

  /** The longest request or answer, in bytes. */
  int MAX_BYTES = 4 << 20;

  /**
   * Sends a request to {@code server}.
   *
   * @param topic names the handler, such as {@code master.select}
   * @param request up to {@link #MAX_BYTES}; must not be changed afterwards
   * @param deadline for the answer; it grows with the {@link TimeoutStretch}
   * @return the answer; completed on an event loop, so dependent actions must not block
   */
  CompletableFuture<byte[]> call(ServerId server, String topic, byte[] request, Duration deadline);

  /**
   * Returns a transport for topics that were added or changed in that version of the peer protocol.
   * Calls are sent and answered only between servers that both speak the version. Other calls fail
   * with {@link PeerException.Reason#OLDER_VERSION}, whose message says which server is to be
   * upgraded.
   */
  default PeerCalls since(int version) {
    return this;
  }

  /**
   * Returns a transport whose frames are as large as those of data. It has its own connections, so
   * a network that drops such frames holds up no other call.
   */
  default PeerCalls withLargeFrames() {
    return this;
  }

  /**
   * Answers a topic from now on.
   *
   * @throws IllegalStateException if the topic has a handler already
   */
  void serve(String topic, Handler handler);

  /** As {@link #serve}, for a handler that queues its requests. */
  default void serveQueued(String topic, QueuingHandler handler) {
    serve(topic, (from, request) -> handler.handle(from, request, () -> false));
  }

  /** Answers the requests of one topic later. */
  @FunctionalInterface
  interface QueuingHandler {
    /**
     * As {@link Handler#handle}.
     *
     * @param hasExpired whether the caller has stopped waiting by now; for any thread
     */
    CompletableFuture<byte[]> handle(ServerId from, byte[] request, BooleanSupplier hasExpired);
  }

  /** Answers the requests of one topic. */
  @FunctionalInterface
  interface Handler {
    /**
     * Called on an event loop: must not block.
     *
     * @param from the server that asks; its identity was proven
     * @return the answer; failed with {@link PeerException} for a refusal, whose message reaches
     *     the caller
     */
    CompletableFuture<byte[]> handle(ServerId from, byte[] request);
  }

  /** Answers the requests of one topic. */
  @FunctionalInterface
  interface BufferHandler {
    /**
     * As {@link Handler#handle}.
     *
     * @param request the handler must release it
     */
    CompletableFuture<byte[]> handle(ServerId from, ByteBuf request);
  }
}
