package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The asking side; the other one is played by the test. */
@Tag("S12")
@Timeout(120)
class PeerConnectionTest {

  private static final ServerId SELF = new ServerId("a");
  private static final ServerId PEER = new ServerId("b");
  private static final int ANSWER = 4096 + FrameHeader.BYTES;

  /** None of them is reached while a busy machine lets the test wait. */
  private static final PeerLimits LIMITS =
      new PeerLimits(
          Duration.ofMinutes(1),
          Duration.ofMinutes(2),
          PeerLimits.DEFAULT.requests(),
          PeerLimits.DEFAULT.bytes(),
          PeerLimits.DEFAULT.congestionControl());

  private static final byte[] SECRET = "the cluster's secret".getBytes(StandardCharsets.UTF_8);

  private final Handshake theirs = new Handshake(PEER, SECRET, PeerVersions.OURS);
  private long ourNanos;
  private long theirNanos;
  private final DeadlineClock ourClock = new DeadlineClock(() -> ourNanos);
  private final DeadlineClock theirClock = new DeadlineClock(() -> theirNanos);
  private final Holding holding = new Holding();
  private final EmbeddedChannel channel = new EmbeddedChannel(holding);
  private final PeerConnection connection =
      new PeerConnection(
          PEER,
          "",
          new Handshake(SELF, SECRET, PeerVersions.OURS),
          LIMITS,
          channel,
          new LongAdder(),
          new PeerClocks(ourClock),
          new TimeoutStretch());
  private final List<IoStatus> ends = new ArrayList<>();

  @BeforeEach
  void open() {
    connection.decoder().sizeReceives(channel);
    channel.pipeline().addLast(connection.decoder(), connection);
    channel.pipeline().fireChannelActive();
    HelloFrame hello = (HelloFrame) Frames.sentBy(channel).get(0);
    Frames.deliver(channel, theirs.answer(hello));
    assertThat(Frames.sentBy(channel)).hasSize(1);
    Frames.deliver(channel, new ReadyFrame());
    assertThat(connection.isOpen()).isTrue();
    readOnce();
  }

  @Test
  void aPausedPeerIsToldTheTimeBeforeItGetsARequest() {
    ourNanos += Duration.ofSeconds(20).toNanos();
    readOnce();
    assertThat(Duration.ofNanos(theirClock.getAsLong())).isGreaterThan(Duration.ofSeconds(19));
  }

  @Test
  void aDeadlineFromBeforeAHiddenPauseHasPassedAtThePeerAfterANewReading() {
    long deadline = Duration.ofSeconds(6).toNanos();
    ourNanos += Duration.ofSeconds(1).toNanos();
    theirNanos += Duration.ofSeconds(20).toNanos();
    readOnce();
    BlockRequest write =
        new BlockRequest(
            Operation.ZERO, 0, 0, Unpooled.EMPTY_BUFFER, 0, 4096, (request, status) -> {});
    write.setDeadlineNanos(deadline);
    connection.submit(1, write);
    List<PeerFrame> sent = Frames.sentBy(channel);
    IoFrame io = (IoFrame) sent.get(sent.size() - 1);
    assertThat(PeerClock.deadlineNanos(io.deadline(), theirNanos)).isLessThan(theirNanos);
  }

  @AfterEach
  void close() {
    holding.isHolding = false;
    channel.close();
    channel.finishAndReleaseAll();
  }

  @Test
  void onlyAConnectionThatHasCarriedRequestsIsProbed() {
    List<LinkReading> roundTrips = new ArrayList<>();
    connection.probe(reading -> {});
    assertThat(Frames.sentBy(channel)).hasSize(1);
    connection.probe(roundTrips::add);
    assertThat(Frames.sentBy(channel)).isEmpty();
    submit(Operation.READ);
    connection.probe(roundTrips::add);
    PingFrame ping = (PingFrame) Frames.sentBy(channel).get(1);
    Frames.deliver(channel, AnswerFrame.of(ping.id(), IoStatus.OK));
    assertThat(roundTrips).hasSize(1);
  }

  @Test
  void theAnswersToAllReadsInFlightAreReceivedWithOneSystemCall() {
    for (int i = 0; i < 40; i++) {
      submit(Operation.READ);
    }
    assertThat(roomToReceive()).isEqualTo(40 * ANSWER);
  }

  @Test
  void nothingIsExpectedForWritesButTheirStatus() {
    for (int i = 0; i < 2000; i++) {
      submit(Operation.WRITE);
    }
    assertThat(roomToReceive()).isEqualTo(2000 * FrameHeader.BYTES);
  }

  @Test
  void afterTheEndNothingMoreIsWrittenIntoABufferThatMayBeAnothersByThen() {
    ByteBuf buffer = submit(Operation.READ);
    byte[] ones = new byte[4096];
    Arrays.fill(ones, (byte) 1);
    byte[] answer =
        Frames.bytesOf(List.of(answerTo(Frames.sentBy(channel).get(0), IoStatus.OK, ones)));
    channel.writeInbound(Unpooled.copiedBuffer(answer, 0, 1000));
    holding.isHolding = true;
    connection.close("it has been silent");
    assertThat(ends).containsExactly(IoStatus.CUT_OFF);
    assertThat(buffer.refCnt()).isOne();
    channel.writeInbound(Unpooled.copiedBuffer(answer, 1000, answer.length - 1000));
    assertThat(buffer.getByte(4000)).isZero();
  }

  @Test
  void anAnsweredRequestIsNoLongerExpectedWhateverItsStatus() {
    for (int i = 0; i < 40; i++) {
      submit(Operation.READ);
    }
    List<PeerFrame> requests = Frames.sentBy(channel);
    for (PeerFrame request : requests.subList(0, 10)) {
      Frames.deliver(channel, answerTo(request, IoStatus.MOVED, new byte[0]));
    }
    for (PeerFrame request : requests.subList(10, 20)) {
      Frames.deliver(channel, answerTo(request, IoStatus.OK, new byte[4096]));
    }
    assertThat(ends).hasSize(20);
    assertThat(roomToReceive()).isEqualTo(20 * ANSWER);
  }

  /** Returns the request's buffer, which is full of zeros. */
  private ByteBuf submit(Operation operation) {
    ByteBuf buffer = Unpooled.buffer(4096).writeZero(4096);
    connection.submit(
        1,
        new BlockRequest(operation, 0, 0, buffer, 0, 4096, (request, status) -> ends.add(status)));
    return buffer;
  }

  /** Sends a read, expects a question for the clock ahead of it, and answers both. */
  private void readOnce() {
    submit(Operation.READ);
    List<PeerFrame> sent = Frames.sentBy(channel);
    Frames.deliver(channel, ((ClockFrame) sent.get(0)).answer(theirClock, SELF));
    Frames.deliver(channel, answerTo(sent.get(1), IoStatus.OK, new byte[4096]));
    ends.clear();
  }

  private static PeerFrame answerTo(PeerFrame request, IoStatus status, byte[] data) {
    return AnswerFrame.of(request.id(), status, Unpooled.wrappedBuffer(data));
  }

  private int roomToReceive() {
    return Frames.roomToReceive(channel);
  }

  /** Holds the end of the channel back, as TLS does until it has said goodbye. */
  private static final class Holding extends ChannelOutboundHandlerAdapter {

    private boolean isHolding;

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
      if (!isHolding) {
        ctx.close(promise);
      }
    }
  }
}
