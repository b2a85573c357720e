package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.RunningClock;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.net.TcpState;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One outgoing connection to another server: it performs the handshake, sends requests, matches
 * their answers, and detects a silent peer. Confined to its event loop.
 *
 * <pre>
 *   CONNECTING ──▶ GREETED ──▶ PROVEN ──READY──▶ OPEN ──▶ CLOSED
 *       └──────────────┴──────────┴───────────────────────┘
 * </pre>
 *
 * <p>If requests are unanswered and the peer is silent for a while, it is pinged, and then the
 * connection is closed: all requests in flight end with CUT_OFF. So a request in a stopped peer's
 * socket can never be followed by a later one of the same nexus (host session) over this
 * connection. Over another connection the nexus must be opened again, which waits for the requests
 * of this one to end.
 *
 * <p>See docs/decisions/0009-tcp-between-servers.md.
 */
final class PeerConnection extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
  private static final Duration TICK = Duration.ofMillis(250);

  /**
   * How long a peer that is {@linkplain #suspect suspected} may be silent, or take for a request.
   */
  private static final long SUSPECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long SUSPICION_NANOS = TimeUnit.SECONDS.toNanos(4);

  private enum State {
    CONNECTING,
    GREETED,
    PROVEN,
    OPEN,
    CLOSED
  }

  private final ServerId peer;
  private final Handshake handshake;
  private final PeerLimits limits;
  private final Channel channel;
  private final PeerFrameDecoder decoder;
  private final FrameSender sender;
  private final PendingRequests inFlight;
  private final LongAdder failures;
  private final List<Consumer<Boolean>> waiting = new ArrayList<>();

  private final HelloFrame hello;
  private final TimeoutStretch stretch;
  private final StretchedTimeout handshakeTimeout;
  private final Worker worker;
  private final OnDemandTask ticks;
  private final PeerClock clock;
  private @Nullable Future<?> idleReadings;
  private State state = State.CONNECTING;
  private int version;
  private long lastHeardNanos = RunningClock.SYSTEM.getAsLong();
  private long suspectedUntil = lastHeardNanos;

  /**
   * The largest stretch during the suspicion, since a queue outlasts the overload that filled it.
   */
  private int suspectFactor = 1;

  private boolean isPingInFlight;

  /** Whether a block request was sent since the last probe. */
  private boolean isUsed;

  private @Nullable TcpState probed;

  private String reason = "";

  /**
   * @param lane of {@link Lanes}; empty for none
   * @param failures counts the requests that the peer's disk fails
   */
  PeerConnection(
      ServerId peer,
      String lane,
      Handshake handshake,
      PeerLimits limits,
      Channel channel,
      LongAdder failures,
      PeerClocks clocks,
      TimeoutStretch stretch) {
    this.stretch = stretch;
    this.clock = new PeerClock(peer, clocks);
    this.failures = failures;
    this.peer = peer;
    this.handshake = handshake;
    this.limits = limits;
    this.channel = channel;
    this.hello = handshake.hello(lane);
    this.inFlight = new PendingRequests(limits);
    this.decoder = new PeerFrameDecoder(inFlight, Handshake.MAX_BYTES);
    this.sender = new FrameSender(channel);
    this.worker = new Worker(channel.eventLoop());
    this.ticks = worker.whileNeeded(TICK, this::tick);
    this.handshakeTimeout =
        StretchedTimeout.start(
            channel.eventLoop(),
            limits.connectTimeout(),
            began -> stretch.since(peer, began),
            this::handshakeTooLong);
  }

  /** To be in the channel's pipeline before this. */
  PeerFrameDecoder decoder() {
    return decoder;
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  boolean isClosed() {
    return state == State.CLOSED;
  }

  /** Why it failed or was lost. */
  String reason() {
    return reason;
  }

  /** Calls back once it is open (true) or has failed (false), perhaps at once. */
  void whenOpen(Consumer<Boolean> listener) {
    switch (state) {
      case OPEN -> listener.accept(true);
      case CLOSED -> listener.accept(false);
      case CONNECTING, GREETED, PROVEN -> waiting.add(listener);
    }
  }

  /**
   * Closes the connection, or aborts the attempt to connect. Requests in flight end with CUT_OFF.
   */
  void close(String why) {
    end(why, state == State.OPEN);
  }

  /** Closes a connection whose end is expected, without logging it. */
  void closeQuietly(String why) {
    end(why, false);
  }

  /** Whether it is open, and was not used for so long. */
  boolean isIdleFor(Duration time) {
    return isOpen()
        && inFlight.isEmpty()
        && RunningClock.SYSTEM.getAsLong() - lastHeardNanos > time.toNanos();
  }

  private void end(String why, boolean isLoss) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    reason = why;
    handshakeTimeout.cancel();
    if (idleReadings != null) {
      idleReadings.cancel(false);
    }
    // TLS sends close_notify first. Data that arrive meanwhile must not be decoded, since the
    // failed requests are retried with the same buffers.
    decoder.stop();
    channel.close();
    if (isLoss) {
      LOG.info("connection to {} is lost: {}", peer, why);
    } else {
      LOG.debug("no connection to {}: {}", peer, why);
    }
    List<Consumer<Boolean>> told = List.copyOf(waiting);
    waiting.clear();
    told.forEach(listener -> listener.accept(false));
    inFlight.takeAll().forEach(PendingRequest::cutOff);
  }

  /**
   * Notes that other servers have declared the peer lost. For a while it has less time to answer,
   * and pings don't excuse a request that could go elsewhere: a server whose disk hangs still
   * answers those.
   */
  void suspect() {
    if (state == State.OPEN) {
      long now = RunningClock.SYSTEM.getAsLong();
      if (inFlight.isEmpty() && now - suspectedUntil > 0) {
        suspectFactor = 1; // No tick has run to end the last suspicion.
      }
      suspectedUntil = now + SUSPICION_NANOS;
      tick();
    } else {
      close("other servers have declared it lost");
    }
  }

  /** The version of the protocol that it uses; only while open. */
  int version() {
    return version;
  }

  // ---- Requests; only while open.

  /**
   * Opens a nexus; the listener gets its handle, or why not.
   *
   * @param opening grows with each time that this is asked of the peer for the same epoch
   */
  void open(VolumeId volume, NexusLogin login, int opening, PendingOpen.Listener listener) {
    if (idleReadings == null) {
      idleReadings = worker.every(PeerClock.IDLE_INTERVAL, this::wake);
    }
    int id = enter(new PendingOpen(listener));
    sender.send(new OpenFrame(id, volume, login, opening));
  }

  /** The nexus has left. */
  void closeHandle(int handle) {
    if (state == State.OPEN) {
      sender.send(new CloseFrame(handle));
    }
  }

  /** Sends a block request, or ends it with UNAVAILABLE when too much is in flight. */
  void submit(int handle, BlockRequest request) {
    PendingIo io = new PendingIo(request);
    if (!inFlight.hasCapacityFor(io)) {
      request.end(IoStatus.UNAVAILABLE);
      return;
    }
    isUsed = true;
    int id = enter(io);
    int out = request.bytesOut();
    sender.send(
        new IoFrame(
            id,
            handle,
            request.operation(),
            request.epoch(),
            request.unit(),
            request.offset(),
            request.length(),
            out == 0 ? Unpooled.EMPTY_BUFFER : request.buffer().retainedSlice(request.index(), out),
            request.retryToken(),
            clock.translate(request.deadlineNanos()),
            request.wantsDurability()));
  }

  /** Sends a call, and takes the reference to the request. */
  void call(String topic, int timeoutMillis, ByteBuf request, PendingCall.Listener listener) {
    int id = enter(new PendingCall(listener));
    sender.send(new CallFrame(id, topic, timeoutMillis, request));
  }

  /** Times a ping behind the block requests, if there were any since the last probe. */
  void probe(Consumer<LinkReading> listener) {
    if (!isUsed || !isOpen()) {
      return;
    }
    isUsed = false;
    TcpState before = probed;
    TcpState now = TcpState.of(channel);
    probed = now;
    long sent = before == null || now == null ? 0 : now.sentSegments() - before.sentSegments();
    long resent =
        before == null || now == null ? 0 : now.resentSegments() - before.resentSegments();
    // The kernel's counters wrap around.
    boolean isValid = sent >= 0 && resent >= 0;
    PendingProbe ping =
        new PendingProbe(
            System.nanoTime(),
            nanos ->
                listener.accept(new LinkReading(nanos, isValid ? sent : 0, isValid ? resent : 0)));
    sender.send(new PingFrame(enter(ping)));
  }

  private int enter(PendingRequest request) {
    wake();
    return inFlight.add(request);
  }

  /** Begins to watch the peer, if no request was in flight until now. */
  private void wake() {
    if (inFlight.isEmpty()) {
      lastHeardNanos = RunningClock.SYSTEM.getAsLong();
      ticks.wake();
      askForClock();
    }
  }

  /**
   * Goes ahead of further requests, so that a peer that was paused knows it before it serves them.
   */
  private void askForClock() {
    ClockFrame question = clock.askIfDue(inFlight);
    if (question != null) {
      sender.send(question);
    }
  }

  // ---- What comes in.

  private void received(PeerFrame frame) {
    if (frame instanceof AnswerFrame answer && state == State.OPEN) {
      answered(answer);
    } else if (frame instanceof CallFailedFrame failure && state == State.OPEN) {
      PendingRequest call = inFlight.take(failure.id());
      if (call != null) {
        call.failed(failure);
      }
    } else if (frame instanceof WelcomeFrame welcome && state == State.GREETED) {
      welcomed(welcome);
    } else if (frame instanceof ReadyFrame && state == State.PROVEN) {
      ready();
    } else if (frame instanceof RefusedFrame refused) {
      close("it refuses: " + refused.sentence());
    } else {
      frame.release();
      if (state != State.CLOSED) {
        throw new MalformedFrameException(frame.kind() + " while the connection is " + state);
      }
    }
  }

  private void greet() {
    if (state == State.CONNECTING) {
      state = State.GREETED;
      sender.send(hello);
    }
  }

  private void welcomed(WelcomeFrame welcome) {
    String objection = handshake.objection(peer, hello, welcome);
    if (objection != null) {
      close(objection);
      return;
    }
    version = welcome.version();
    state = State.PROVEN;
    sender.send(handshake.proof(hello, welcome));
  }

  private void ready() {
    state = State.OPEN;
    decoder.endHandshake();
    handshakeTimeout.cancel();
    LOG.debug("connected to {} by version {} of the protocol", peer, version);
    List<Consumer<Boolean>> told = List.copyOf(waiting);
    waiting.clear();
    told.forEach(listener -> listener.accept(true));
  }

  private void answered(AnswerFrame answer) {

    PendingRequest request = inFlight.take(answer.id());
    if (request == null) {
      // A PING's.
      answer.release();
      isPingInFlight = false;
    } else {
      if (answer.status() == IoStatus.MEDIUM_ERROR) {
        failures.increment();
      }
      request.answered(answer);
    }
  }

  private void handshakeTooLong() {
    if (state != State.OPEN) {
      close("no connection within " + limits.connectTimeout().toMillis() + " ms");
    }
  }

  /** Returns whether requests are still in flight. */
  private boolean tick() {
    if (inFlight.isEmpty()) {
      isPingInFlight = false;
      return false;
    }
    askForClock();
    if (overdue() != null) {
      // This thread may have stood still itself. Unlike execute, this has it read its sockets
      // first.
      channel
          .eventLoop()
          .schedule(FaultHandler.guarded(this::closeIfOverdue), 0, TimeUnit.NANOSECONDS);
    } else if (!isPingInFlight
        && RunningClock.SYSTEM.getAsLong() - lastHeardNanos
            > Math.min(limits.silence().toNanos(), SUSPECT_TIMEOUT_NANOS) / 3) {
      isPingInFlight = true;
      sender.send(new PingFrame(0));
    }
    return true;
  }

  /** Why the connection has timed out; null if it hasn't. */
  private @Nullable String overdue() {
    long now = RunningClock.SYSTEM.getAsLong();
    long silence = now - lastHeardNanos;
    long waited = inFlight.longestWait(now);
    int factor = stretch.since(peer, now - Math.max(silence, waited));
    // The suspicion lasts for as long as a request from its time is unanswered.
    boolean isSuspected = suspectedUntil - (now - waited) > 0;
    suspectFactor = isSuspected ? Math.max(suspectFactor, factor) : 1;
    // A closed connection would cost an overloaded server all its other copies, too.
    long suspectTimeout =
        SUSPECT_TIMEOUT_NANOS * suspectFactor * (StretchLevels.isOverloaded(suspectFactor) ? 3 : 1);
    if (silence > factor * limits.silence().toNanos()
        || (isSuspected && isPingInFlight && silence > suspectTimeout)) {
      return "it has been silent for " + TimeUnit.NANOSECONDS.toMillis(silence) + " ms";
    }
    return isSuspected && waited > suspectTimeout
        ? "other servers have declared it lost, and a request has waited for "
            + TimeUnit.NANOSECONDS.toMillis(waited)
            + " ms"
        : null;
  }

  private void closeIfOverdue() {
    String why = inFlight.isEmpty() ? null : overdue();
    if (why != null) {
      close(why);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    greet();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    received((PeerFrame) message);
  }

  /** After each read of the socket: a part of long data is a sign of life, too. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    lastHeardNanos = RunningClock.SYSTEM.getAsLong();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    close("the connection ended");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (PeerSecurity.isRefusal(cause)) {
      close("TLS with it fails (" + cause.getCause() + "); check peer.tls.* on both sides");
    } else if (cause instanceof IOException || cause instanceof MalformedFrameException) {
      close(String.valueOf(cause.getMessage()));
    } else {
      FaultHandler.report("The connection to server " + peer, cause);
      close(cause.toString());
    }
  }
}
