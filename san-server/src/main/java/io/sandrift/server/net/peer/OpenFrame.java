package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The frame that opens a nexus (a host session) at another server, so that the session's block
 * requests can be forwarded there. The answer carries a handle for those requests. The frame's data
 * are the id of the lineage (a volume with its snapshots and clones) and the nexus's name.
 *
 * <pre>
 *    8  view number, high 4 bytes      16  epoch, 8 bytes      24  trace, 8 bytes
 *   32  view number, low 4 bytes       36  opening
 * </pre>
 *
 * <p>Version 1 has zeros for the view number, which stand for a volume's first branch.
 *
 * @param opening how often this login has opened its nexus there before
 */
record OpenFrame(int id, VolumeId volume, NexusLogin login, int opening) implements PeerFrame {

  private static final int VOLUME_BYTES = 16;
  private static final int MAX_NEXUS_BYTES = 512;

  static OpenFrame read(ByteBuf header, int at, ByteBuf data) {
    int length = data.readableBytes();
    if (length <= VOLUME_BYTES || length > VOLUME_BYTES + MAX_NEXUS_BYTES) {
      throw new MalformedFrameException("OPEN with " + length + " bytes");
    }
    VolumeId volume = new VolumeId(new UUID(data.readLong(), data.readLong()));
    NexusLogin login =
        new NexusLogin(
            data.toString(StandardCharsets.UTF_8),
            header.getLong(at + 16),
            (header.getUnsignedInt(at + 8) << 32) | header.getUnsignedInt(at + 32),
            new Trace(header.getLong(at + 24)));
    data.release();
    return new OpenFrame(FrameHeader.id(header, at), volume, login, header.getInt(at + 36));
  }

  @Override
  public FrameKind kind() {
    return FrameKind.OPEN;
  }

  @Override
  public void putFields(ByteBuf header, int at) {
    header
        .setInt(at + 8, (int) (login.viewNumber() >>> 32))
        .setLong(at + 16, login.epoch())
        .setLong(at + 24, login.trace().number())
        .setInt(at + 32, (int) login.viewNumber())
        .setInt(at + 36, opening);
  }

  @Override
  public ByteBuf takeData() {
    byte[] name = login.nexus().getBytes(StandardCharsets.UTF_8);
    return Unpooled.buffer(VOLUME_BYTES + name.length)
        .writeLong(volume.value().getMostSignificantBits())
        .writeLong(volume.value().getLeastSignificantBits())
        .writeBytes(name);
  }
}
