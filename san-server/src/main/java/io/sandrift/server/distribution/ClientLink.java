package io.sandrift.server.distribution;

import java.util.Locale;

/**
 * The way in which a client gets to the server that was selected for it: by an iSCSI redirect, or
 * by a relay through the server that it contacted.
 */
public enum ClientLink {
  /** The client is told where to log in. */
  REDIRECT,
  /** The server that the client reached relays the connection. */
  RELAY,
  /** Redirect first, and relay for a client that has been seen not to follow. */
  AUTO;

  /** The name that users type. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * @throws IllegalArgumentException if the word names none of the three values
   */
  public static ClientLink of(String word) {
    for (ClientLink link : values()) {
      if (link.word().equals(word)) {
        return link;
      }
    }
    throw new IllegalArgumentException("link is '" + word + "', expected redirect, relay or auto");
  }
}
