package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.EndListener;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.MemoryReplica;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Replays a recorded conversation between two servers of version 0.1.0, taking each side in turn.
 * In the file, {@code >} marks the bytes of server-1, which asked, and {@code <} those of server-2.
 */
@Tag("S12")
@Timeout(120)
class VersionOneTest {

  private static final ServerId ASKING = new ServerId("server-1");
  private static final ServerId ANSWERING = new ServerId("server-2");
  private static final byte[] SECRET = "the secret of the cluster".getBytes(StandardCharsets.UTF_8);
  private static final VolumeId VOLUME = VolumeId.parse("5a1d0000-0000-4000-8000-000000000001");
  private static final int UNIT = StripeLayout.MIN_UNIT_BYTES;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<String> recorded = new ArrayList<>();

  @BeforeEach
  void read() throws Exception {
    try (InputStream in = VersionOneTest.class.getResourceAsStream("/peer/version-1.txt")) {
      recorded.addAll(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
    }
    assertThat(recorded).hasSizeGreaterThan(30);
  }

  @AfterEach
  void stop() {
    loops.shutdownGracefully();
  }

  private static ByteBuf bytes(String line) {
    return Unpooled.wrappedBuffer(
        ByteBufUtil.decodeHexDump(line.substring(line.lastIndexOf(' ') + 1)));
  }

  /** The random nonce of the recorded conversation. */
  private String nonce(int line) {
    String json =
        bytes(recorded.get(line)).skipBytes(FrameHeader.BYTES).toString(StandardCharsets.UTF_8);
    return json.replaceAll(".*\"nonce\":\"([0-9a-f]*)\".*", "$1");
  }

  @Test
  void anOlderServerGetsExactlyTheRecordedAnswers() {
    PeerServer server =
        new PeerServer(
            ANSWERING,
            PeerSecurity.of(SECRET),
            PeerLimits.DEFAULT,
            Lanes.NONE,
            loops,
            NioServerSocketChannel.class);
    server.publish(
        VOLUME,
        new LineageGates(
            ANSWERING,
            new StripeLayout(UNIT, 1),
            new MemoryReplica(UNIT),
            new PartitionMap(VOLUME, 0, List.of(PartitionEntry.first(List.of(ANSWERING))))));
    server.topics().serve("echo", 1, (from, request) -> echo(request));
    server.topics().serve("no", 1, (from, request) -> failed(request, "not today"));
    server.topics().serve("broken", 1, (from, request) -> failed(request, ""));
    PeerFrameDecoder decoder =
        new PeerFrameDecoder((kind, header, at, length) -> null, Handshake.MAX_BYTES);
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    Handshake handshake = new Handshake(ANSWERING, SECRET, PeerVersions.OURS, () -> nonce(1));
    channel
        .pipeline()
        .addLast(new ServingHandler(server, handshake, decoder, PeerLimits.DEFAULT, channel));
    channel.pipeline().fireChannelActive();
    List<String> said = new ArrayList<>();
    for (String line : recorded) {
      if (line.startsWith(">")) {
        said.add(line);
        channel.writeInbound(bytes(line));
        channel.runPendingTasks();
        said.addAll(sent(channel, "<"));
      }
    }
    assertThat(said).containsExactlyElementsOf(recorded);
    channel.finishAndReleaseAll();
  }

  private static CompletableFuture<byte[]> echo(ByteBuf request) {
    byte[] bytes = ByteBufUtil.getBytes(request);
    request.release();
    return CompletableFuture.completedFuture(bytes);
  }

  private static CompletableFuture<byte[]> failed(ByteBuf request, String refusal) {
    request.release();
    return CompletableFuture.failedFuture(
        refusal.isEmpty()
            ? new IllegalStateException("broken")
            : new PeerException(PeerException.Reason.REFUSED, refusal));
  }

  @Test
  void anOlderServerGetsTheRecordedRequestsExceptForTheNewestVersion() {
    EmbeddedChannel channel = new EmbeddedChannel();
    PeerConnection connection =
        new PeerConnection(
            ANSWERING,
            "calls",
            new Handshake(ASKING, SECRET, PeerVersions.OURS, () -> nonce(0)),
            PeerLimits.DEFAULT,
            channel,
            new LongAdder(),
            new PeerClocks(DeadlineClock.SYSTEM));
    channel.pipeline().addLast(connection.decoder(), connection);
    channel.pipeline().fireChannelActive();
    List<String> said = new ArrayList<>();
    HelloFrame hello = (HelloFrame) Frames.sentBy(channel).get(0);
    assertThat(hello.versions()).isEqualTo(PeerVersions.OURS);
    HelloFrame old =
        new HelloFrame(new PeerVersions(1, 1), hello.server(), hello.nonce(), hello.lane());
    said.add("> HELLO " + ByteBufUtil.hexDump(Frames.bytesOf(List.of(old))));
    List<Runnable> requests = requests(connection);
    int next = 0;
    for (String line : recorded.subList(1, recorded.size())) {
      if (line.startsWith("<")) {
        said.add(line);
        channel.writeInbound(bytes(line));
        channel.runPendingTasks();
        if (connection.isOpen() && next < requests.size()) {
          requests.get(next++).run();
          channel.runPendingTasks();
        }
        said.addAll(sent(channel, ">"));
      }
    }
    assertThat(said).containsExactlyElementsOf(recorded);
    assertThat(outcomes)
        .containsExactly(
            "OK 1",
            "WRITE OK",
            "READ OK oldX",
            "COMPARE_AND_WRITE OK",
            "COMPARE_AND_WRITE MISCOMPARE at 0",
            "OR OK",
            "WRITE_ATOMIC OK",
            "ALLOCATION OK {3, 4}",
            "ZERO OK",
            "FLUSH OK",
            "READ MOVED",
            "READ FENCED",
            "request",
            "REFUSED not today",
            "REFUSED java.lang.IllegalStateException: broken",
            "UNKNOWN_TOPIC ");
    channel.finishAndReleaseAll();
  }

  private final List<String> outcomes = new ArrayList<>();

  /** The requests of server-1 in the recording, in order. */
  private List<Runnable> requests(PeerConnection connection) {
    List<Runnable> requests = new ArrayList<>();
    requests.add(
        () ->
            connection.open(
                VOLUME,
                new NexusLogin("nexus-1", 7, 0, new Trace(0x1234)),
                2,
                (status, handle) -> outcomes.add(status + " " + handle)));
    requests.add(() -> submit(connection, 1, 1, Operation.WRITE, 3, 8, 4));
    requests.add(() -> submit(connection, 1, 1, Operation.READ, 3, 8, 4));
    requests.add(() -> submit(connection, 1, 1, Operation.COMPARE_AND_WRITE, 3, 8, 4));
    requests.add(() -> submit(connection, 1, 1, Operation.COMPARE_AND_WRITE, 3, 8, 4));
    requests.add(() -> submit(connection, 1, 1, Operation.OR, 3, 8, 4));
    requests.add(() -> submit(connection, 1, 1, Operation.WRITE_ATOMIC, 4, 0, 8));
    requests.add(() -> submit(connection, 1, 0, Operation.ALLOCATION, 0, 0, 10));
    requests.add(() -> submit(connection, 1, 1, Operation.ZERO, 4, 0, UNIT));
    requests.add(() -> submit(connection, 1, 0, Operation.FLUSH, 0, 0, 0));
    requests.add(() -> submit(connection, 1, 9, Operation.READ, 3, 8, 4));
    requests.add(() -> submit(connection, 2, 0, Operation.READ, 3, 8, 4));
    for (String topic : List.of("echo", "no", "broken", "unknown")) {
      requests.add(() -> connection.call(topic, Frames.text("request"), new Listener()));
    }
    requests.add(() -> connection.closeHandle(1));
    return requests;
  }

  private void submit(
      PeerConnection connection,
      int handle,
      long epoch,
      Operation operation,
      long unit,
      int offset,
      int length) {
    ByteBuf data = Frames.text("oldXnewX");
    EndListener answered =
        (answer, status) -> {
          String more = "";
          if (status == IoStatus.MISCOMPARE) {
            more = " at " + answer.mismatchOffset();
          } else if (operation == Operation.ALLOCATION) {
            more = " " + answer.allocated();
          } else if (operation == Operation.READ && status == IoStatus.OK) {
            more = " " + data.toString(0, 4, StandardCharsets.US_ASCII);
          }
          outcomes.add(operation + " " + status + more);
        };
    BlockRequest request = new BlockRequest(operation, unit, offset, data, 0, length, answered);
    request.setEpoch(epoch);
    connection.submit(handle, request);
  }

  private final class Listener implements PendingCall.Listener {

    @Override
    public void answered(byte[] answer) {
      outcomes.add(new String(answer, StandardCharsets.UTF_8));
    }

    @Override
    public void failed(PeerException.Reason reason, String sentence) {
      outcomes.add(reason + " " + sentence);
    }
  }

  /** Returns the bytes that the channel has sent since the last call, in the file's format. */
  private static List<String> sent(EmbeddedChannel channel, String direction) {
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      all.writeBytes(out);
      out.release();
    }
    List<String> lines = new ArrayList<>();
    while (all.isReadable()) {
      int start = all.readerIndex();
      FrameKind kind = FrameKind.values()[all.getByte(start)];
      ByteBuf frame = all.readSlice(FrameHeader.BYTES + FrameHeader.dataLength(all, start));
      lines.add(direction + " " + kind + " " + ByteBufUtil.hexDump(frame));
    }
    return lines;
  }
}
