package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;

/** A server's health, state or liveness for people. The API has two words for one that is down. */
final class ServerState {
  private ServerState() {}

  static String inWords(JsonNode value) {
    return switch (value.asText()) {
      case "gone", "dead" -> "down";
      default -> value.asText();
    };
  }
}
