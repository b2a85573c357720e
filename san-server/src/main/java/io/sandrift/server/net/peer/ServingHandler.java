package io.sandrift.server.net.peer;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.net.DataShare;
import io.sandrift.server.net.UnsentData;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates one connection from another server, and passes its requests to {@link
 * ServedNexuses} and {@link TopicHandlers}. Confined to its event loop, which is that of the
 * {@linkplain Lanes lane} that the peer names, from READY on; requests complete on any thread, and
 * their results return to that loop.
 *
 * <pre>
 *   GREETING ──HELLO──▶ PROVING ──PROOF──▶ JOINING ──▶ SERVING ──▶ CLOSED
 * </pre>
 */
final class ServingHandler extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(ServingHandler.class);

  private enum State {
    GREETING,
    PROVING,
    JOINING,
    SERVING,
    CLOSED
  }

  private final Handshake handshake;
  private final PeerFrameDecoder decoder;
  private final Lanes lanes;
  private final PeerLimits limits;
  private final FrameSender sender;
  private final ServedNexuses nexuses;
  private final TopicHandlers topics;

  private State state = State.GREETING;
  private @Nullable HelloFrame hello;
  private @Nullable WelcomeFrame welcome;
  private @Nullable ServerId peer;
  private int version;
  private @Nullable ScheduledFuture<?> timer;

  /**
   * @param decoder precedes this handler in the channel's pipeline
   */
  ServingHandler(
      PeerServer server,
      Handshake handshake,
      PeerFrameDecoder decoder,
      PeerLimits limits,
      Channel channel) {
    this.handshake = handshake;
    this.decoder = decoder;
    this.lanes = server.lanes();
    this.limits = limits;
    DataShare share = server.dataInFlight().share();
    UnsentData unsent = new UnsentData(channel, share, () -> backpressure().resumeWaiting());
    this.sender = new FrameSender(channel, unsent::flushed);
    this.nexuses = new ServedNexuses(server, channel, sender, share);
    this.topics = server.topics();
  }

  private PeerBackpressure backpressure() {
    return nexuses.backpressure();
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    timer =
        ctx.executor()
            .schedule(
                FaultHandler.guarded(
                    () -> {
                      if (state != State.SERVING) {
                        ctx.close();
                      }
                    }),
                limits.connectTimeout().toMillis() * 2,
                TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    PeerFrame frame = (PeerFrame) message;
    ServerId from = peer;
    if (state == State.SERVING && from != null) {
      serve(frame, from);
    } else if (state == State.GREETING && frame instanceof HelloFrame first) {
      greet(ctx, first);
    } else if (state == State.PROVING && frame instanceof ProofFrame proof) {
      prove(ctx, proof);
    } else {
      frame.release();
      if (state != State.CLOSED) {
        throw new MalformedFrameException(frame.kind() + " of a peer that is " + state);
      }
    }
  }

  private void serve(PeerFrame frame, ServerId from) {
    if (frame instanceof IoFrame io) {
      nexuses.submit(io);
    } else if (frame instanceof CallFrame call) {
      answer(call, from);
    } else if (frame instanceof OpenFrame open) {
      nexuses.open(open, from);
    } else if (frame instanceof CloseFrame close) {
      nexuses.close(close);
    } else if (frame instanceof ClockFrame clock) {
      sender.send(clock.answer(DeadlineClock.SYSTEM, from));
    } else if (frame instanceof PingFrame ping) {
      sender.send(AnswerFrame.of(ping.id(), IoStatus.OK));
    } else {
      frame.release();
      throw new MalformedFrameException(frame.kind() + " of a peer that asks");
    }
  }

  private void answer(CallFrame call, ServerId from) {
    topics.answer(
        from,
        version,
        call.topic(),
        call.timeoutMillis(),
        call.request(),
        new PendingCall.Listener() {
          @Override
          public void answered(byte[] answer) {
            send(AnswerFrame.of(call.id(), IoStatus.OK, Unpooled.wrappedBuffer(answer)));
          }

          @Override
          public void failed(PeerException.Reason reason, String sentence) {
            send(new CallFailedFrame(call.id(), reason, sentence));
          }
        });
  }

  /** Sends a frame. May be called on any thread. */
  private void send(PeerFrame answer) {
    sender.onLoop(
        () -> {
          if (state != State.CLOSED) {
            sender.send(answer);
          }
        });
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    backpressure().updateReading();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    closed();
    if (timer != null) {
      timer.cancel(false);
    }
    nexuses.leave();
    if (peer != null) {
      LOG.debug("connection of {} has ended", peer);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (PeerSecurity.isRefusal(cause)) {
      LOG.warn(
          "Closing the connection from {}: TLS failed ({}); check peer.tls.* on both sides",
          ctx.channel().remoteAddress(),
          String.valueOf(cause.getCause()));
    } else if (cause instanceof MalformedFrameException || cause instanceof IOException) {
      LOG.warn(
          "Closing the connection from {} ({}): {}",
          ctx.channel().remoteAddress(),
          peer == null ? "not proven" : peer,
          cause.getMessage() == null ? "it has ended" : cause.getMessage());
    } else {
      FaultHandler.report("The connection from server " + peer, cause);
    }
    // Ignore any further frames that were received together with this one.
    closed();
    ctx.close();
  }

  /** Stops serving and answering requests. */
  private void closed() {
    state = State.CLOSED;
    nexuses.stop();
  }

  // ---- The handshake.

  private void greet(ChannelHandlerContext ctx, HelloFrame theirs) {
    PeerFrame answer = handshake.answer(theirs);
    if (answer instanceof WelcomeFrame ours) {
      hello = theirs;
      welcome = ours;
      state = State.PROVING;
      sender.send(ours);
    } else if (answer instanceof RefusedFrame refusal) {
      refuse(ctx, refusal);
    }
  }

  private void prove(ChannelHandlerContext ctx, ProofFrame proof) {
    HelloFrame theirs = hello;
    WelcomeFrame ours = welcome;
    if (theirs == null || ours == null) {
      throw new IllegalStateException("nobody was welcomed");
    }
    if (!handshake.isProven(theirs, ours, proof)) {
      refuse(
          ctx,
          new RefusedFrame("the cluster's secret is another one here; check cluster.secret-file"));
      return;
    }
    peer = theirs.server();
    state = State.JOINING;
    EventLoop lane = lanes.find(theirs.lane());
    if (lane == null) {
      ready(ours.version());
    } else {
      join(ctx.channel(), lane, () -> ready(ours.version()));
    }
  }

  /**
   * Moves the connection to another event loop. The peer waits for READY, so none of its frames is
   * being decoded meanwhile.
   */
  private void join(Channel channel, EventLoop lane, Runnable proceed) {
    if (timer != null) {
      timer.cancel(false);
    }
    channel
        .deregister()
        .addListener(
            left ->
                lane.register(channel)
                    .addListener(
                        joined -> {
                          if (!joined.isSuccess()) {
                            channel.close();
                          } else if (state == State.JOINING) {
                            proceed.run();
                          }
                        }));
  }

  private void ready(int agreed) {
    state = State.SERVING;
    version = agreed;
    decoder.endHandshake();
    sender.send(new ReadyFrame());
  }

  private void refuse(ChannelHandlerContext ctx, RefusedFrame refusal) {
    LOG.warn(
        "Refusing the connection from {}: {}", ctx.channel().remoteAddress(), refusal.sentence());
    closed();
    sender.send(refusal);
    sender.flush();
    ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }
}
