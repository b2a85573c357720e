package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.OpenEnum;

/**
 * Formats a server's health, state or liveness for display. The API's two words for a server that
 * is down, "gone" and "dead", both become "down".
 */
final class ServerState {
  private ServerState() {}

  static String inWords(OpenEnum<?> value) {
    return inWords(value.text());
  }

  static String inWords(String value) {
    return switch (value) {
      case "gone", "dead" -> "down";
      default -> value;
    };
  }
}
