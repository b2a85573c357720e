package io.sandrift.server.admin.sso;

import io.sandrift.load.json.Json;
import io.sandrift.server.iscsi.access.SecretCipher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;

/**
 * A sign-in in progress. The browser's tab or the command keeps it, encrypted with the cluster's
 * secret. So any server can finish the sign-in, and callers without a token store nothing.
 *
 * @param generation that of the {@link SsoSettings} when it began
 * @param nonce allows one sign-in; in a browser, the ID token must repeat it
 * @param verifier the secret of PKCE (RFC 7636)
 * @param state empty in the device flow
 * @param redirect empty in the device flow
 * @param deviceCode empty in a browser
 */
record Ticket(
    String generation,
    Instant expires,
    String nonce,
    String verifier,
    String state,
    String redirect,
    String deviceCode) {

  String seal(SecretCipher cipher, SignIn.Flow flow) {
    return cipher.seal(new String(Json.bytes(this), StandardCharsets.UTF_8), purpose(flow));
  }

  /**
   * @throws Problem 403 unless this cluster has sealed it for that flow
   */
  static Ticket open(String sealed, SecretCipher cipher, SignIn.Flow flow) {
    try {
      return Json.MAPPER.readValue(cipher.open(sealed, purpose(flow)), Ticket.class);
    } catch (GeneralSecurityException | IOException e) {
      throw SignInProblems.refused("this sign-in wasn't begun at this cluster; begin it again");
    }
  }

  private static String purpose(SignIn.Flow flow) {
    return "the ticket of a sign-in, 1, " + flow.name();
  }

  @Override
  public String toString() {
    return "a ticket until " + expires;
  }
}
