package io.sandrift.server.net.peer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Function;

/**
 * Encodes the data of HELLO and WELCOME. Servers of all versions must be able to read them, so
 * unknown fields are ignored.
 */
final class GreetingJson {

  private GreetingJson() {}

  static ObjectNode object() {
    return Json.MAPPER.createObjectNode();
  }

  static ByteBuf encode(ObjectNode node) {
    return Unpooled.wrappedBuffer(node.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Reads a frame's data and releases them, unless it throws.
   *
   * @param reader may throw IllegalArgumentException
   * @throws MalformedFrameException if the data can't be read
   */
  static <T> T decode(ByteBuf data, Function<JsonNode, T> reader) {
    try {
      T greeting = reader.apply(Json.MAPPER.readTree(ByteBufUtil.getBytes(data)));
      data.release();
      return greeting;
    } catch (IOException | IllegalArgumentException e) {
      throw new MalformedFrameException("a greeting can't be read: " + e.getMessage());
    }
  }

  /** The nonce of a greeting, in hexadecimal. */
  static String nonce(JsonNode node) {
    String nonce = digits(node, "nonce");
    if (nonce.length() != 2 * Handshake.NONCE_BYTES) {
      throw new IllegalArgumentException("a nonce of " + nonce.length() + " digits");
    }
    return nonce;
  }

  /** A field that has bytes, in hexadecimal. */
  static String digits(JsonNode node, String field) {
    HexFormat hex = HexFormat.of();
    return hex.formatHex(hex.parseHex(node.required(field).asText()));
  }
}
