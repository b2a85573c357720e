package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.sandrift.load.membership.ServerId;

/**
 * The second frame of the handshake between two servers, with which the accepting side answers
 * HELLO, chooses the protocol version and authenticates itself.
 *
 * @param version the connection's protocol version: the highest that both sides speak
 * @param nonce in hexadecimal, like the proof
 * @param proof proves that the sender knows the cluster's secret
 */
record WelcomeFrame(int version, ServerId server, String nonce, String proof) implements PeerFrame {

  static WelcomeFrame read(ByteBuf header, int at, ByteBuf data) {
    return GreetingJson.decode(
        data,
        node ->
            new WelcomeFrame(
                node.required("version").asInt(),
                new ServerId(node.required("server").asText()),
                GreetingJson.nonce(node),
                GreetingJson.digits(node, "proof")));
  }

  @Override
  public FrameKind kind() {
    return FrameKind.WELCOME;
  }

  @Override
  public ByteBuf takeData() {
    return GreetingJson.encode(
        GreetingJson.object()
            .put("version", version)
            .put("server", server.value())
            .put("nonce", nonce)
            .put("proof", proof));
  }
}
