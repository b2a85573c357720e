package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.VolumeId;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Frames and their bytes, for tests. */
final class Frames {

  private Frames() {}

  private static final byte[] SECRET = "the secret of the cluster".getBytes(StandardCharsets.UTF_8);

  /** One frame of each kind, by name; the transcript on file has them in this order. */
  static Map<String, PeerFrame> ofEveryKind() {
    ServerId connecting = new ServerId("server-1");
    ServerId accepting = new ServerId("server-2");
    PeerVersions first = new PeerVersions(1, 1);
    String nonce = "101112131415161718191a1b1c1d1e1f";
    HelloFrame hello = new HelloFrame(first, connecting, nonce, "calls");
    WelcomeFrame welcome =
        (WelcomeFrame)
            new Handshake(accepting, SECRET, first, () -> "a0a1a2a3a4a5a6a7a8a9aaabacadaeaf")
                .answer(hello);
    Map<String, PeerFrame> frames = new LinkedHashMap<>();
    frames.put("HELLO", hello);
    frames.put("HELLO-without-lane", new HelloFrame(first, connecting, nonce, ""));
    frames.put("WELCOME", welcome);
    frames.put("PROOF", new Handshake(connecting, SECRET, first).proof(hello, welcome));
    frames.put("READY", new ReadyFrame());
    VolumeId volume = VolumeId.parse("5a1d0000-0000-4000-8000-000000000001");
    frames.put(
        "OPEN",
        new OpenFrame(1, volume, new NexusLogin("nexus", 0x1_0000_0007L, 0, new Trace(0x1234)), 5));
    frames.put("CLOSE", new CloseFrame(3));
    for (Operation operation : Operation.values()) {
      ByteBuf data =
          switch (operation) {
            case WRITE, OR -> text("12345678");
            case COMPARE_AND_WRITE -> text("12345678abcdefgh");
            case READ, ZERO, FLUSH, ALLOCATION -> Unpooled.EMPTY_BUFFER;
          };
      frames.put(
          "IO-" + operation,
          new IoFrame(
              0x01020304, 3, operation, 2, 0x0506, 4096, 8, data, null, PeerClock.NONE, false));
    }
    frames.put("CALL", new CallFrame(9, "topic", 0, text("request")));
    frames.put("PING", new PingFrame(0));
    for (IoStatus status :
        EnumSet.complementOf(EnumSet.of(IoStatus.WRITES_LOST, IoStatus.BUFFER_LOST))) {
      frames.put(
          "ANSWER-" + status,
          new AnswerFrame(
              -1,
              status,
              3,
              17,
              status == IoStatus.OK ? text("123456789") : Unpooled.EMPTY_BUFFER));
    }
    frames.put("REFUSED", new RefusedFrame("no"));
    for (PeerException.Reason reason : CallFailedFrame.REASONS) {
      frames.put("CALL_FAILED-" + reason, new CallFailedFrame(9, reason, "no"));
    }
    return frames;
  }

  /** How much the channel's socket would be given room for now. */
  static int roomToReceive(EmbeddedChannel channel) {
    ByteBuf room = channel.config().getRecvByteBufAllocator().newHandle().allocate(channel.alloc());
    try {
      return room.writableBytes();
    } finally {
      room.release();
    }
  }

  /** What goes over the wire. */
  static byte[] bytesOf(Iterable<PeerFrame> frames) {
    EmbeddedChannel channel = new EmbeddedChannel();
    FrameSender sender = new FrameSender(channel);
    frames.forEach(sender::send);
    channel.runPendingTasks();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      byte[] part = new byte[out.readableBytes()];
      out.readBytes(part);
      bytes.writeBytes(part);
      out.release();
    }
    channel.finishAndReleaseAll();
    return bytes.toByteArray();
  }

  /** Has the frame come in over the channel, whole. */
  static void deliver(EmbeddedChannel channel, PeerFrame frame) {
    channel.writeInbound(Unpooled.copiedBuffer(bytesOf(List.of(frame))));
    channel.runPendingTasks();
  }

  /** What has been sent over the channel since this was last asked; the caller lets the data go. */
  static List<PeerFrame> sentBy(EmbeddedChannel channel) {
    channel.runPendingTasks();
    EmbeddedChannel peer = new EmbeddedChannel(decoder());
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      peer.writeInbound(out);
    }
    List<PeerFrame> frames = new ArrayList<>();
    for (PeerFrame frame = peer.readInbound(); frame != null; frame = peer.readInbound()) {
      frames.add(frame);
    }
    peer.finishAndReleaseAll();
    return frames;
  }

  static ByteBuf text(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
  }

  /** What would be on the wire of a frame with these fields, whatever they are. */
  static ByteBuf raw(ByteBuf header, byte[] data) {
    ByteBuf its = Unpooled.wrappedBuffer(data);
    header
        .setInt(40, data.length)
        .setInt(44, FrameHeader.digest(new CRC32C(), its, 0, data.length))
        .setInt(48, FrameHeader.digest(new CRC32C(), header, 0, 48));
    return Unpooled.wrappedBuffer(header, its);
  }

  /** One that takes all that there is. */
  static PeerFrameDecoder decoder() {
    PeerFrameDecoder decoder = new PeerFrameDecoder((kind, header, at, length) -> null, 0);
    decoder.endHandshake();
    return decoder;
  }

  /** A frame as one string, its data in hexadecimal; lets the data go. */
  static String describe(PeerFrame frame) {
    ByteBuf fields = Unpooled.buffer(FrameHeader.BYTES).writeZero(FrameHeader.BYTES);
    frame.putFields(fields, 0);
    ByteBuf data = frame.takeData();
    String text =
        frame.kind()
            + " "
            + frame.id()
            + " "
            + ByteBufUtil.hexDump(fields)
            + " "
            + ByteBufUtil.hexDump(data);
    data.release();
    return text;
  }
}
