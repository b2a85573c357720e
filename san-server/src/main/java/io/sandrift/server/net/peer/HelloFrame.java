package io.sandrift.server.net.peer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBuf;
import io.sandrift.load.membership.ServerId;

/**
 * The first frame, from the side that connects. It carries the range of versions spoken.
 *
 * @param nonce in hexadecimal
 * @param lane of {@link Lanes}, where the connection's requests come from; empty for none
 */
record HelloFrame(PeerVersions versions, ServerId server, String nonce, String lane)
    implements PeerFrame {

  static HelloFrame read(ByteBuf header, int at, ByteBuf data) {
    return GreetingJson.decode(
        data,
        node -> {
          int oldest = node.required("version").asInt();
          return new HelloFrame(
              new PeerVersions(oldest, node.path("newest").asInt(oldest)),
              new ServerId(node.required("server").asText()),
              GreetingJson.nonce(node),
              node.path("lane").asText());
        });
  }

  @Override
  public FrameKind kind() {
    return FrameKind.HELLO;
  }

  @Override
  public ByteBuf takeData() {
    ObjectNode node =
        GreetingJson.object()
            .put("version", versions.oldest())
            .put("server", server.value())
            .put("nonce", nonce);
    if (!lane.isEmpty()) {
      node.put("lane", lane);
    }
    if (versions.newest() > versions.oldest()) {
      node.put("newest", versions.newest());
    }
    return GreetingJson.encode(node);
  }
}
