package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.sandrift.load.Seeded;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.MemoryReplica;
import io.sandrift.server.block.NoRecords;
import io.sandrift.server.net.DataInFlight;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** The serving side, told byte for byte what a peer, or something that isn't one, sends. */
@Timeout(120)
class ServingHandlerTest {

  private static final ServerId SELF = new ServerId("b");
  private static final ServerId PEER = new ServerId("a");
  private static final byte[] SECRET = "the secret of the cluster".getBytes(StandardCharsets.UTF_8);
  private static final int UNIT = StripeLayout.MIN_UNIT_BYTES;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final PeerServer server =
      new PeerServer(
          SELF,
          PeerSecurity.of(SECRET),
          PeerLimits.DEFAULT,
          Lanes.NONE,
          loops,
          NioServerSocketChannel.class,
          TestServing.ofPublished());
  private final Handshake theirs = new Handshake(PEER, SECRET, PeerVersions.OURS);
  private final VolumeId volume = VolumeId.random();
  private final Logger log = (Logger) LoggerFactory.getLogger(ServingHandler.class);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void watchTheLog() {
    logged.start();
    log.addAppender(logged);
    log.setAdditive(false);
    publish(new MemoryReplica(UNIT));
  }

  private void publish(MemoryReplica store) {
    server.publish(
        volume,
        new LineageGates(
            SELF,
            new StripeLayout(UNIT, 1),
            store,
            new PartitionMap(volume, 0, List.of(PartitionState.first(List.of(SELF)))),
            NoRecords.of(volume)));
  }

  @AfterEach
  void stop() {
    log.detachAppender(logged);
    log.setAdditive(true);
    loops.shutdownGracefully();
  }

  @Test
  void aPeerThatProvesItselfIsServed() {
    EmbeddedChannel channel = served();
    int handle = open(channel, 1).handle();
    assertThat(io(channel, handle, Operation.READ, 0, 4, Unpooled.EMPTY_BUFFER).status())
        .isEqualTo(IoStatus.OK);
    channel.finishAndReleaseAll();
  }

  @Test
  void aPeerWithAnotherSecretIsRefusedWithAReason() {
    EmbeddedChannel channel = channel();
    HelloFrame hello = theirs.hello("");
    WelcomeFrame welcome = greet(channel, hello);
    Frames.deliver(
        channel, new Handshake(PEER, new byte[16], PeerVersions.OURS).proof(hello, welcome));
    assertRefused(channel, "cluster.secret-file");
  }

  @Test
  void aProofThatWasOverheardIsWorthNothingTheNextTime() {
    EmbeddedChannel overheard = channel();
    HelloFrame hello = theirs.hello("");
    ProofFrame proof = theirs.proof(hello, greet(overheard, hello));
    overheard.finishAndReleaseAll();

    EmbeddedChannel channel = channel();
    greet(channel, hello);
    Frames.deliver(channel, proof);
    assertRefused(channel, "cluster.secret-file");
  }

  @Test
  void aServersOwnProofSentBackIsWorthNothing() {
    EmbeddedChannel channel = channel();
    String proof = greet(channel, theirs.hello("")).proof();
    Frames.deliver(channel, new ProofFrame(proof));
    assertRefused(channel, "cluster.secret-file");
  }

  @ParameterizedTest
  @CsvSource({"8, 10", "10, 10", "1, 99"})
  void theHighestVersionThatBothSpeakIsUsed(int oldest, int newest) {
    int used = Math.min(newest, PeerVersions.OURS.newest());
    EmbeddedChannel channel = channel();
    HelloFrame hello = new Handshake(PEER, SECRET, new PeerVersions(oldest, newest)).hello("");
    assertThat(greet(channel, hello).version()).isEqualTo(used);
    channel.finishAndReleaseAll();
  }

  @ParameterizedTest
  @CsvSource({"98, 98, version 98", "98, 99, versions 98 to 99"})
  void aPeerThatSpeaksNoneOfOursIsRefusedInWords(int oldest, int newest, String words) {
    EmbeddedChannel channel = channel();
    Frames.deliver(
        channel, new Handshake(PEER, SECRET, new PeerVersions(oldest, newest)).hello(""));
    assertRefused(
        channel,
        "server b speaks %s of the peer protocol, and server a speaks %s"
            .formatted(PeerVersions.OURS, words));
  }

  @Test
  void aPeerFromBeforeThePreviousReleaseIsRefusedWithTheWayToUpgrade() {
    EmbeddedChannel channel = channel();
    Frames.deliver(channel, new Handshake(PEER, SECRET, new PeerVersions(7, 8)).hello(""));
    assertRefused(
        channel,
        "server a runs a release before 0.8 (versions 7 to 8 of the peer protocol), which is too"
            + " old to work with servers after 0.8; install 0.8 on every server first");
  }

  @Test
  void nothingIsServedBeforeTheProof() {
    for (PeerFrame frame : Frames.ofEveryKind().values()) {
      if (!(frame instanceof HelloFrame)) {
        EmbeddedChannel channel = channel();
        Frames.deliver(channel, frame);
        assertThat(channel.isOpen()).as("%s", frame).isFalse();
        channel.finishAndReleaseAll();
      }
    }
  }

  @Test
  void aGreetingThatIsNoneEndsTheConnection() {
    for (String text : List.of("", "null", "[]", "{", "{\"version\":1}", "\u0000")) {
      EmbeddedChannel channel = channel();
      ByteBuf hello = Unpooled.buffer(FrameHeader.BYTES).writeZero(FrameHeader.BYTES);
      channel.writeInbound(Frames.raw(hello, text.getBytes(StandardCharsets.UTF_8)));
      assertThat(channel.isOpen()).as(text).isFalse();
      channel.finishAndReleaseAll();
    }
    assertNoInternalError(0);
  }

  @Test
  void aVolumeThatIsNotServedIsUnavailable() {
    EmbeddedChannel channel = served();
    server.withdraw(volume);
    assertThat(open(channel, 1).status()).isEqualTo(IoStatus.UNAVAILABLE);
    channel.finishAndReleaseAll();
  }

  @Test
  void aHandleThatIsNotOpenIsFenced() {
    EmbeddedChannel channel = served();
    assertThat(io(channel, 99, Operation.READ, 0, 4, Unpooled.EMPTY_BUFFER).status())
        .isEqualTo(IoStatus.FENCED);
    channel.finishAndReleaseAll();
  }

  @Test
  void anOlderLoginIsFenced() {
    EmbeddedChannel channel = served();
    open(channel, 5);
    assertThat(open(channel, 4).status()).isEqualTo(IoStatus.FENCED);
    channel.finishAndReleaseAll();
  }

  @Test
  void aRequestBeyondItsUnitEndsTheConnection() {
    EmbeddedChannel channel = served();
    int handle = open(channel, 1).handle();
    Frames.deliver(channel, ioFrame(handle, Operation.READ, UNIT - 1, 2, Unpooled.EMPTY_BUFFER));
    assertThat(channel.isOpen()).isFalse();
    channel.finishAndReleaseAll();
  }

  @Test
  void aRequestBeyondItsUnitEndsTheConnectionAlsoWhenReadsWaitForRoom() {
    Queue<Runnable> store = new ArrayDeque<>();
    publish(new MemoryReplica(UNIT, store::add));
    DataInFlight data = server.dataInFlight();
    data.share().take(data.limit());
    EmbeddedChannel channel = served();
    int handle = open(channel, 1).handle();
    Frames.deliver(channel, ioFrame(handle, Operation.READ, 0, 4, Unpooled.EMPTY_BUFFER));
    Frames.deliver(channel, ioFrame(handle, Operation.READ, UNIT - 1, 2, Unpooled.EMPTY_BUFFER));
    assertThat(channel.isOpen()).isFalse();
    assertThat(store).as("the first read").hasSize(1);
    store.remove().run();
    channel.finishAndReleaseAll();
  }

  @Test
  void requestsAfterAnInvalidRequestAreNotCarriedOut() {
    EmbeddedChannel channel = served();
    int handle = open(channel, 1).handle();
    byte[] both =
        Frames.bytesOf(
            List.of(
                ioFrame(handle, Operation.WRITE, 0, 4, Unpooled.EMPTY_BUFFER),
                ioFrame(handle, Operation.WRITE, 0, 4, Frames.text("data"))));
    channel.writeInbound(Unpooled.copiedBuffer(both));
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isFalse();
    assertThat((ByteBuf) channel.readOutbound()).isNull();
    channel.finishAndReleaseAll();
  }

  @Test
  void readsWaitForRoomAndPingsAreAnsweredMeanwhile() {
    Queue<Runnable> store = new ArrayDeque<>();
    publish(new MemoryReplica(UNIT, store::add));
    DataInFlight data = server.dataInFlight();
    data.share().take(data.limit());
    EmbeddedChannel channel = served();
    int handle = open(channel, 1).handle();
    for (int i = 0; i < 3; i++) {
      Frames.deliver(channel, ioFrame(handle, Operation.READ, 0, 4, Unpooled.EMPTY_BUFFER));
    }
    Frames.deliver(channel, new PingFrame(9));
    assertThat(receive(channel).id()).isEqualTo(9);
    for (int i = 0; i < 3; i++) {
      assertThat(store).as("one read at a time").hasSize(1);
      store.remove().run();
      channel.runPendingTasks();
      AnswerFrame answer = (AnswerFrame) receive(channel);
      assertThat(answer.status()).isEqualTo(IoStatus.OK);
      answer.release();
    }
    channel.finishAndReleaseAll();
    assertThat(data.bytes()).as("all but what others have was given back").isEqualTo(data.limit());
  }

  /** Frames whose digests are right and whose fields are anything. */
  @Seeded
  void whateverAPeerSaysEndsInAnAnswerOrAClosedConnection(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      EmbeddedChannel channel = served();
      open(channel, 1);
      for (int i = 0; i < 40 && channel.isOpen(); i++) {
        channel.writeInbound(anyFrame(random));
        channel.runPendingTasks();
        channel.releaseOutbound();
      }
      channel.finishAndReleaseAll();
      assertNoInternalError(seed);
    }
  }

  /** A header whose digest is right, and whose fields are anything, and data. */
  private static ByteBuf anyFrame(Random random) {
    FrameKind[] kinds = {
      FrameKind.IO,
      FrameKind.IO,
      FrameKind.IO,
      FrameKind.OPEN,
      FrameKind.CLOSE,
      FrameKind.CALL,
      FrameKind.PING,
      FrameKind.values()[random.nextInt(FrameKind.values().length)]
    };
    byte[] data = new byte[random.nextInt(3) * random.nextInt(50)];
    random.nextBytes(data);
    ByteBuf header = Unpooled.buffer(FrameHeader.BYTES).writeZero(FrameHeader.BYTES);
    header
        .setByte(0, kinds[random.nextInt(kinds.length)].wireValue())
        .setByte(1, random.nextInt(10))
        .setInt(4, random.nextInt())
        .setInt(8, random.nextInt(4))
        .setLong(16, random.nextInt(3))
        .setLong(24, random.nextInt(4) == 0 ? random.nextLong() : random.nextInt(5))
        .setInt(32, random.nextInt(4) == 0 ? random.nextInt() : random.nextInt(UNIT))
        .setInt(36, random.nextInt(4) == 0 ? random.nextInt() : data.length);
    return Frames.raw(header, data);
  }

  private void assertNoInternalError(long seed) {
    assertThat(logged.list)
        .as("seed %d", seed)
        .noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.ERROR));
  }

  private void assertRefused(EmbeddedChannel channel, String why) {
    assertThat(((RefusedFrame) receive(channel)).sentence()).contains(why);
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isFalse();
    channel.finishAndReleaseAll();
  }

  private EmbeddedChannel channel() {
    PeerFrameDecoder decoder =
        new PeerFrameDecoder((kind, header, at, length) -> null, Handshake.MAX_BYTES);
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    Handshake ours = new Handshake(SELF, SECRET, PeerVersions.OURS);
    channel
        .pipeline()
        .addLast(new ServingHandler(server, ours, decoder, PeerLimits.DEFAULT, channel));
    channel.pipeline().fireChannelActive();
    return channel;
  }

  private EmbeddedChannel served() {
    EmbeddedChannel channel = channel();
    Handshake peer = new Handshake(PEER, SECRET, PeerVersions.OURS);
    HelloFrame hello = peer.hello("");
    WelcomeFrame welcome = greet(channel, hello);
    assertThat(peer.objection(SELF, hello, welcome)).isNull();
    Frames.deliver(channel, peer.proof(hello, welcome));
    assertThat(receive(channel)).isEqualTo(new ReadyFrame());
    return channel;
  }

  private static WelcomeFrame greet(EmbeddedChannel channel, HelloFrame hello) {
    Frames.deliver(channel, hello);
    return (WelcomeFrame) receive(channel);
  }

  private AnswerFrame open(EmbeddedChannel channel, long epoch) {
    Frames.deliver(
        channel, new OpenFrame(1, volume, new NexusLogin("nexus", epoch, 0, Trace.NONE), 0));
    return (AnswerFrame) receive(channel);
  }

  private static AnswerFrame io(
      EmbeddedChannel channel, int handle, Operation operation, int offset, int n, ByteBuf data) {
    Frames.deliver(channel, ioFrame(handle, operation, offset, n, data));
    AnswerFrame answer = (AnswerFrame) receive(channel);
    answer.release();
    return answer;
  }

  private static PeerFrame ioFrame(
      int handle, Operation operation, int offset, int length, ByteBuf data) {
    return new IoFrame(
        2, handle, operation, 1, 0, offset, length, data, null, PeerClock.NONE, false);
  }

  /** The one frame that it has sent. */
  private static PeerFrame receive(EmbeddedChannel channel) {
    List<PeerFrame> frames = Frames.sentBy(channel);
    assertThat(frames).hasSize(1);
    return frames.get(0);
  }
}
