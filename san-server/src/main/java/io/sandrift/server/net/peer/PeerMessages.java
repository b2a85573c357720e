package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and serves the replication messages between servers: calls of one topic that have no
 * timeout of their own, and fail only when their connection ends. Thread-safe.
 *
 * <p>They are answered on one of the {@link Lanes}, or by its helpers. A session's event loop sends
 * over its own connection to that lane, and gets the answer itself. It can't share the connection
 * of its block requests: those may be waiting for these messages, and stop that connection from
 * being read.
 */
public final class PeerMessages {
  private final PeerServer server;
  private final PeerLinks links;
  private final EventLoop loop;
  private final String topic;

  private final FastThreadLocal<Optional<PeerLinks.OfLoop>> ownLinks =
      new FastThreadLocal<>() {
        @Override
        protected Optional<PeerLinks.OfLoop> initialValue() {
          return sessionLoop().map(own -> links.toLane(own, loop));
        }
      };

  /**
   * @param loop one of the {@link Lanes}; the caller's to end
   */
  public PeerMessages(PeerServer server, PeerLinks links, EventLoop loop, String topic) {
    this.server = server;
    this.links = links;
    this.loop = loop;
    this.topic = topic;
  }

  public TimeoutStretch stretch() {
    return links.stretch();
  }

  public EventLoop loop() {
    return loop;
  }

  /** The calling thread, if it is an event loop of sessions. */
  private Optional<EventLoop> sessionLoop() {
    return callingOf(server.eventLoops());
  }

  /** The calling thread, if it is an event loop of sessions, or a helper of the lane. */
  public Optional<EventLoop> borrowedLoop() {
    return sessionLoop().or(this::helperLoop);
  }

  private Optional<EventLoop> helperLoop() {
    return callingOf(server.lanes().helpersOf(loop));
  }

  private Optional<EventLoop> callingOf(Iterable<EventExecutor> loops) {
    for (EventExecutor each : loops) {
      if (each.inEventLoop() && !loop.inEventLoop()) {
        return Optional.of((EventLoop) each);
      }
    }
    return Optional.empty();
  }

  /** Opens a volume that a message is about; see {@link PeerServer#openBy}. */
  public CompletableFuture<?> open(VolumeId id) {
    return server.open(id);
  }

  /** Answers from now on, on the loop or its helpers. */
  public void serve(PeerCalls.BufferHandler handler) {
    server
        .topics()
        .serve(
            topic,
            Topic.ANY_VERSION,
            (from, timeoutMillis, request) -> {
              if (loop.inEventLoop() || helperLoop().isPresent()) {
                return handler.handle(from, request);
              }
              request.release();
              throw new IllegalArgumentException(topic + " came over the wrong lane");
            });
  }

  /**
   * Sends a message, and takes the reference to it. It may overtake those of other threads. While a
   * thread has no open connection of its own, the lane's is used.
   *
   * @param then gets the answer on an event loop, or null if there will be none; never within this
   *     call
   */
  public void send(ServerId to, ByteBuf message, Consumer<byte @Nullable []> then) {
    send(to, message, new Outcome(Topic.ANY_VERSION, then));
  }

  /** The same, but a server that lacks the feature isn't sent the message, and gives no answer. */
  public void send(ServerId to, Feature needed, ByteBuf message, Consumer<byte @Nullable []> then) {
    send(to, message, new Outcome(needed.version(), then));
  }

  private void send(ServerId to, ByteBuf message, Outcome outcome) {
    PeerLinks.OfLoop own = ownLinks.get().orElse(null);
    PeerConnection connection = own == null ? null : own.find(to);
    if (connection != null && connection.isOpen()) {
      call(connection, message, outcome);
    } else if (loop.inEventLoop()) {
      sendByLane(to, message, outcome);
    } else {
      try {
        loop.execute(() -> sendByLane(to, message, outcome));
      } catch (RejectedExecutionException e) {
        message.release();
      }
    }
  }

  private void sendByLane(ServerId to, ByteBuf message, Outcome outcome) {
    PeerConnection connection = links.find(loop, to);
    if (connection == null) {
      message.release();
      outcome.lost();
      return;
    }
    connection.whenOpen(stands -> call(connection, message, outcome));
  }

  private void call(PeerConnection connection, ByteBuf message, Outcome outcome) {
    if (connection.isOpen() && connection.version() >= outcome.oldestVersion) {
      connection.call(topic, CallFrame.NO_TIMEOUT, message, outcome);
    } else {
      message.release();
      outcome.lost();
    }
  }

  private final class Outcome implements PendingCall.Listener {
    private final int oldestVersion;
    private final Consumer<byte @Nullable []> then;

    Outcome(int oldestVersion, Consumer<byte @Nullable []> then) {
      this.oldestVersion = oldestVersion;
      this.then = then;
    }

    @Override
    public void answered(byte[] answer) {
      then.accept(answer);
    }

    @Override
    public void failed(PeerException.Reason reason, String sentence) {
      lost();
    }

    void lost() {
      if (!loop.isShuttingDown()) {
        loop.execute(() -> then.accept(null));
      }
    }
  }
}
