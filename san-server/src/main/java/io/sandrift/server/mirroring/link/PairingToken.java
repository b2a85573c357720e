package io.sandrift.server.mirroring.link;

import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.text.TokenText;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.util.Objects;

/**
 * The token with which another cluster pairs with this one: where this one is, and a secret.
 *
 * @param testsWayBack whether its site makes {@link PairingCheck#BACK}; false from release 0.7
 */
record PairingToken(Endpoint endpoint, String secret, boolean testsWayBack) {

  private static final String PREFIX = "sdp1_";

  PairingToken {
    Objects.requireNonNull(endpoint, "endpoint");
    Pair.requireSecret(secret);
  }

  /**
   * @throws MirrorException if it is no token; the message doesn't quote it
   */
  static PairingToken parse(String typed) {
    String text;
    try {
      text = TokenText.requireAlphabet(Words.withoutBlanks(typed));
    } catch (IllegalArgumentException e) {
      throw MirrorException.invalid("%s", String.valueOf(e.getMessage()));
    }
    if (!text.startsWith(PREFIX)) {
      throw MirrorException.invalid(
          "this is no pairing token: one begins with %s, and 'sandrift mirror token' prints it at the other site",
          PREFIX);
    }
    try {
      return Json.read(TokenText.decode(text.substring(PREFIX.length()), 1), PairingToken.class);
    } catch (IllegalArgumentException | IOException e) {
      throw new MirrorException(
          MirrorException.Reason.INVALID,
          "the token is mistyped or cut short; copy all of it again",
          e);
    }
  }

  String text() {
    return PREFIX + TokenText.encode(Json.bytes(this));
  }

  @Override
  public String toString() {
    return "a token for " + endpoint.addresses();
  }
}
