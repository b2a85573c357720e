package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.Seeded;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.VolumeId;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("S12")
@Timeout(120)
class PeerFrameTest {

  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);

  @Test
  void everyKindKeepsItsWireFormat() throws Exception {
    List<String> lines = new ArrayList<>();
    Frames.ofEveryKind()
        .forEach(
            (name, frame) ->
                lines.add(name + " " + HexFormat.of().formatHex(Frames.bytesOf(List.of(frame)))));
    try (InputStream in = PeerFrameTest.class.getResourceAsStream("/peer/frames.txt")) {
      assertThat(lines)
          .containsExactly(
              new String(in.readAllBytes(), StandardCharsets.UTF_8).strip().split("\n"));
    }
  }

  @Test
  void anOpeningCarriesAllOfItsViewNumber() {
    PeerFrame open =
        new OpenFrame(1, VolumeId.random(), new NexusLogin("n", 7, 0x1_8000_0002L, Trace.NONE), 5);
    EmbeddedChannel channel = channel(Frames.decoder());

    channel.writeInbound(Unpooled.wrappedBuffer(Frames.bytesOf(List.of(open))));

    assertThat(channel.<PeerFrame>readInbound()).isEqualTo(open);
    channel.finishAndReleaseAll();
  }

  @Test
  void theDigestIsCrc32c() {
    ByteBuf check = Unpooled.copiedBuffer("123456789", StandardCharsets.US_ASCII);
    assertThat(FrameHeader.digest(new CRC32C(), check, 0, 9)).isEqualTo(0xe3069283);
    ByteBuf inParts =
        Unpooled.wrappedBuffer(check.slice(0, 4), check.slice(4, 3), check.slice(7, 2));
    assertThat(FrameHeader.digest(new CRC32C(), inParts, 0, 9)).isEqualTo(0xe3069283);
  }

  @Test
  void framesAreTheSameWhereverTheirBytesAreCut() {
    byte[] bytes = Frames.bytesOf(Frames.ofEveryKind().values());
    List<String> expected = new ArrayList<>();
    Frames.ofEveryKind().values().forEach(frame -> expected.add(Frames.describe(frame)));
    for (int cut = 0; cut <= bytes.length; cut++) {
      assertThat(decoded(bytes, cut)).as("cut at %d", cut).isEqualTo(expected);
    }
    int[] everywhere = new int[bytes.length];
    Arrays.setAll(everywhere, i -> i);
    assertThat(decoded(bytes, everywhere)).isEqualTo(expected);
    assertThat(allocator.metric().usedDirectMemory()).isZero();
  }

  @Test
  void dataAreCopiedIntoTheRequestsBuffer() {
    ByteBuf wanted = Unpooled.directBuffer(9, 9);
    PeerFrameDecoder decoder =
        new PeerFrameDecoder(
            (kind, header, at, length) -> wanted.retainedSlice(0, length).clear(), 100);
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    byte[] bytes = Frames.bytesOf(List.of(Frames.ofEveryKind().get("ANSWER-OK")));
    channel.writeInbound(Unpooled.copiedBuffer(bytes, 0, 55));
    channel.writeInbound(Unpooled.copiedBuffer(bytes, 55, bytes.length - 55));
    channel.<PeerFrame>readInbound().release();
    wanted.writerIndex(9);
    assertThat(wanted.toString(StandardCharsets.US_ASCII)).isEqualTo("123456789");
    assertThat(wanted.refCnt()).isOne();
    wanted.release();
    channel.finishAndReleaseAll();
  }

  @Test
  void theRestOfAFrameIsReceivedWithOneSystemCall() {
    PeerFrameDecoder decoder = new PeerFrameDecoder((kind, header, at, length) -> null, 8 << 20);
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    decoder.sizeReceives(channel);
    assertThat(Frames.roomToReceive(channel)).as("nothing is known").isEqualTo(64 * 1024);
    byte[] frame = frame(300_000);
    channel.writeInbound(Unpooled.copiedBuffer(frame, 0, 100_000));
    assertThat(Frames.roomToReceive(channel)).as("the rest").isEqualTo(frame.length - 100_000);
    channel.writeInbound(Unpooled.copiedBuffer(frame, 100_000, frame.length - 100_000));
    channel.<PeerFrame>readInbound().release();
    channel.writeInbound(Unpooled.copiedBuffer(frame(8 << 20), 0, 1000));
    assertThat(Frames.roomToReceive(channel))
        .as("the rest, in place")
        .isEqualTo((8 << 20) + FrameHeader.BYTES - 1000);
    channel.finishAndReleaseAll();
  }

  @Test
  void aConnectionThatEndsInTheMiddleOfDataReleasesThem() {
    EmbeddedChannel channel = channel(1000);
    byte[] bytes = Frames.bytesOf(List.of(Frames.ofEveryKind().get("OPEN")));
    channel.writeInbound(Unpooled.copiedBuffer(bytes, 0, bytes.length - 1));
    assertThat(allocator.metric().usedDirectMemory()).isPositive();
    channel.finishAndReleaseAll();
    assertThat(allocator.metric().usedDirectMemory()).isZero();
  }

  @Test
  void theDataLimitIsExact() {
    PeerFrame ten = new RefusedFrame("0123456789");
    byte[] bytes = Frames.bytesOf(List.of(ten));
    EmbeddedChannel enough = channel(10);
    enough.writeInbound(Unpooled.copiedBuffer(bytes));
    assertThat(Frames.describe(enough.readInbound())).contains("REFUSED");
    enough.finishAndReleaseAll();
    EmbeddedChannel small = channel(9);
    assertThatThrownBy(() -> small.writeInbound(Unpooled.copiedBuffer(bytes)))
        .isInstanceOf(MalformedFrameException.class)
        .hasMessageContaining("9 are the limit");
    small.finishAndReleaseAll();
  }

  @Test
  void theReservedOperationIsRefused() {
    String atomicWrite =
        "06020000010203040000000300000000000000000000000200000000000005060000100000000008"
            + "000000086087809a433a48cc3132333435363738";
    EmbeddedChannel channel = channel(Frames.decoder());
    assertThatThrownBy(
            () ->
                channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(atomicWrite))))
        .isInstanceOf(MalformedFrameException.class)
        .hasMessageContaining("no operation 2");
    channel.finishAndReleaseAll();
  }

  @Test
  void nothingIsDecodedAfterADamagedFrame() {
    PeerFrame ping = new PingFrame(0);
    byte[] bytes = Frames.bytesOf(List.of(ping, ping, ping));
    bytes[FrameHeader.BYTES + 5] ^= 1;
    EmbeddedChannel channel = channel(100);
    assertThatThrownBy(() -> channel.writeInbound(Unpooled.copiedBuffer(bytes)))
        .isInstanceOf(MalformedFrameException.class);
    channel.writeInbound(Unpooled.copiedBuffer(Frames.bytesOf(List.of(ping))));
    assertThat((PeerFrame) channel.readInbound()).isNotNull();
    assertThat((PeerFrame) channel.readInbound()).isNull();
    channel.finishAndReleaseAll();
  }

  @Seeded
  void anyDamageEndsInAMalformedFrameAndNothingLeaks(long seed) {
    Random random = new Random(seed);
    byte[] good = Frames.bytesOf(Frames.ofEveryKind().values());
    for (int round = 0; round < 5_000; round++) {
      byte[] bytes = good.clone();
      for (int i = random.nextInt(4); i >= 0; i--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      int length = random.nextInt(bytes.length + 1);
      EmbeddedChannel channel = channel(Frames.decoder());
      try {
        for (int at = 0; at < length; ) {
          int part = Math.min(length - at, 1 + random.nextInt(400));
          channel.writeInbound(Unpooled.copiedBuffer(bytes, at, part));
          at += part;
        }
      } catch (MalformedFrameException e) {
        // Expected; any other exception fails the test.
      }
      for (PeerFrame f = channel.readInbound(); f != null; f = channel.readInbound()) {
        f.release();
      }
      channel.finishAndReleaseAll();
      assertThat(allocator.metric().usedDirectMemory())
          .as("seed %d, round %d", seed, round)
          .isZero();
    }
  }

  private static byte[] frame(int length) {
    return Frames.bytesOf(
        List.of(AnswerFrame.of(1, IoStatus.OK, Unpooled.wrappedBuffer(new byte[length]))));
  }

  private EmbeddedChannel channel(int maxDataBytes) {
    return channel(new PeerFrameDecoder((kind, header, at, length) -> null, maxDataBytes));
  }

  private EmbeddedChannel channel(PeerFrameDecoder decoder) {
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    channel.config().setAllocator(allocator);
    return channel;
  }

  private List<String> decoded(byte[] bytes, int... cuts) {
    EmbeddedChannel channel = channel(Frames.decoder());
    int at = 0;
    for (int cut : cuts) {
      channel.writeInbound(Unpooled.copiedBuffer(bytes, at, cut - at));
      at = cut;
    }
    channel.writeInbound(Unpooled.copiedBuffer(bytes, at, bytes.length - at));
    List<String> frames = new ArrayList<>();
    for (PeerFrame f = channel.readInbound(); f != null; f = channel.readInbound()) {
      frames.add(Frames.describe(f));
    }
    channel.finishAndReleaseAll();
    return frames;
  }
}
