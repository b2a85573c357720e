package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.RunningClock;
import io.sandrift.server.net.peer.PeerException.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.server.Handler;

/**
 * Sends remote procedure calls to other servers over dedicated connections. Their event loop
 * carries no block requests, so calls and block requests don't delay each other.
 */
public final class CallLinks implements PeerCalls {

  private final PeerServer server;
  private final PeerLinks links;
  private final EventLoop loop;
  private final int version;
  private final boolean hasLargeFrames;

  /**
   * @param server keeps this server's handlers
   * @param loop carries the calls; the caller shuts it down
   */
  public CallLinks(PeerServer server, PeerLinks links, EventLoop loop) {
    this(server, links, loop, PeerVersions.OURS.oldest(), false);
  }

  /**
   * @param version the protocol version that both servers must speak
   */
  private CallLinks(
      PeerServer server, PeerLinks links, EventLoop loop, int version, boolean hasLargeFrames) {
    this.server = server;
    this.links = links;
    this.loop = loop;
    this.version = version;
    this.hasLargeFrames = hasLargeFrames;
  }

  @Override
  public PeerCalls since(int wanted) {
    return new CallLinks(server, links, loop, wanted, hasLargeFrames);
  }

  @Override
  public PeerCalls withLargeFrames() {
    return new CallLinks(server, links, loop, version, true);
  }

  @Override
  public void serve(String topic, Handler handler) {
    serveQueued(topic, (from, request, hasExpired) -> handler.handle(from, request));
  }

  @Override
  public void serveQueued(String topic, QueuingHandler handler) {
    server
        .topics()
        .serve(
            topic,
            version,
            (from, timeoutMillis, request) -> {
              byte[] bytes = ByteBufUtil.getBytes(request);
              request.release();
              return handler.handle(from, bytes, expiry(from, timeoutMillis));
            });
  }

  /** Allows twice the caller's timeout, since the two ends may disagree about the stretch. */
  private BooleanSupplier expiry(ServerId caller, int timeoutMillis) {
    long receivedAt = RunningClock.SYSTEM.getAsLong();
    return () ->
        timeoutMillis > CallFrame.NO_TIMEOUT
            && TimeUnit.NANOSECONDS.toMillis(RunningClock.SYSTEM.getAsLong() - receivedAt)
                > 2L * timeoutMillis * links.stretch().of(caller);
  }

  @Override
  public CompletableFuture<byte[]> call(
      ServerId to, String topic, byte[] bytes, Duration deadline) {
    int length = bytes.length;
    if (length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a call of " + length + " bytes; " + MAX_BYTES + " are the limit");
    }
    ByteBuf request = Unpooled.wrappedBuffer(bytes);
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    try {
      StretchedTimeout timeout =
          StretchedTimeout.start(
              loop,
              deadline,
              began -> links.stretch().since(to, began),
              () ->
                  answer.completeExceptionally(
                      new PeerException(
                          Reason.NO_ANSWER,
                          "no answer of server "
                              + to
                              + " to "
                              + topic
                              + " within "
                              + deadline.toMillis()
                              + " ms")));
      answer
          .whenComplete((answered, failure) -> timeout.cancel())
          .exceptionally(FaultHandler::endOfChain);
      int timeoutMillis = (int) Math.min(Integer.MAX_VALUE, deadline.toMillis());
      loop.execute(() -> begin(to, topic, timeoutMillis, request, answer));
    } catch (RejectedExecutionException e) {
      request.release();
      answer.completeExceptionally(
          new PeerException(Reason.UNREACHABLE, "this server is stopping"));
    }
    return answer;
  }

  private void begin(
      ServerId to,
      String topic,
      int timeoutMillis,
      ByteBuf request,
      CompletableFuture<byte[]> answer) {
    if (answer.isDone()) {
      request.release();
      return;
    }
    Outcome outcome = new Outcome(to, topic, answer);
    if (to.equals(links.self())) {
      server.topics().answer(to, version, topic, timeoutMillis, request, outcome);
      return;
    }
    PeerConnection connection =
        hasLargeFrames ? links.forProbes(loop).find(to) : links.find(loop, to);
    if (connection == null) {
      request.release();
      answer.completeExceptionally(unreachable(to, "it is down, or was lost just now"));
      return;
    }
    connection.whenOpen(
        stands -> {
          if (stands && connection.version() >= version && !answer.isDone()) {
            connection.call(topic, timeoutMillis, request, outcome);
            return;
          }
          request.release();
          if (!stands) {
            answer.completeExceptionally(unreachable(to, connection.reason()));
          } else if (connection.version() < version) {
            outcome.failed(Reason.OLDER_VERSION, TopicHandlers.tooOld(to, links.self()));
          }
        });
  }

  /** Passes on a call's result, unless it has timed out. */
  private record Outcome(ServerId to, String topic, CompletableFuture<byte[]> answer)
      implements PendingCall.Listener {

    @Override
    public void answered(byte[] bytes) {
      answer.complete(bytes);
    }

    @Override
    public void failed(Reason reason, String sentence) {
      String message =
          switch (reason) {
            case UNKNOWN_TOPIC ->
                "server " + to + " has no answer to " + topic + "; it may still be starting";
            case NO_ANSWER ->
                "the connection to server " + to + " was lost with " + topic + " in flight";
            case UNREACHABLE, REFUSED, FAILED, OLDER_VERSION -> sentence;
          };
      answer.completeExceptionally(new PeerException(reason, message));
    }
  }

  private static PeerException unreachable(ServerId server, String why) {
    return new PeerException(Reason.UNREACHABLE, "server " + server + " can't be reached: " + why);
  }
}
