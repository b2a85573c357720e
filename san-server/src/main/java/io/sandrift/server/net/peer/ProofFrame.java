package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;

/**
 * The third frame of the handshake between two servers, with which the connecting side answers
 * WELCOME and authenticates itself. Its data are the bytes of the proof.
 *
 * @param proof proves that the sender knows the cluster's secret; in hexadecimal
 */
record ProofFrame(String proof) implements PeerFrame {

  static ProofFrame read(ByteBuf header, int at, ByteBuf data) {
    ProofFrame frame = new ProofFrame(ByteBufUtil.hexDump(data));
    data.release();
    return frame;
  }

  @Override
  public FrameKind kind() {
    return FrameKind.PROOF;
  }

  @Override
  public ByteBuf takeData() {
    return Unpooled.wrappedBuffer(HexFormat.of().parseHex(proof));
  }
}
