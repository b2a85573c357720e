package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * Formats a server's health, state or liveness for display. The API's two words for a server that
 * is down, "gone" and "dead", both become "down".
 */
final class ServerState {
  private ServerState() {}

  static String inWords(JsonNode value) {
    return inWords(value.asText());
  }

  static String inWords(String value) {
    return switch (value) {
      case "gone", "dead" -> "down";
      default -> value;
    };
  }
}
