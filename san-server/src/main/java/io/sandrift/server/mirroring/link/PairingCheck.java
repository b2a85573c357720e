package io.sandrift.server.mirroring.link;

import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLException;

/**
 * Tests one direction of a link before the pairing token is spent. Each site fetches from the other
 * at some time, so a link that works only one way would fail at the first mirror or at a failback.
 */
enum PairingCheck {
  /** From the site that runs {@code mirror pair} to the one that made the token. */
  OUTWARD("make a token there with 'sandrift mirror token --address URL'"),

  /** The other direction, which the token's site tests while the first one waits for its answer. */
  BACK("give 'sandrift mirror pair' --address URL");

  /** A test takes at most twice as long, which is less than {@link LinkCall#PAIR} allows. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final String behindNat;

  PairingCheck(String behindNat) {
    this.behindNat = behindNat;
  }

  /**
   * @throws MirrorException if the site can't be reached. The advice comes before the addresses,
   *     since the other site shortens long messages
   */
  void require(String from, String to, Endpoint endpoint) {
    try {
      new LinkClient(to, endpoint, "", bytes -> {}).probe(TIMEOUT);
    } catch (IOException e) {
      String advice =
          e instanceof SSLException
              ? "Check the address; a proxy must pass TLS through, or have the certificate from 'sandrift cluster certificate'"
              : "Open the port in the firewalls; if %s is behind NAT, %s".formatted(to, behindNat);
      throw new MirrorException(
          MirrorException.Reason.UNAVAILABLE,
          "the link from %s to %s doesn't work, so nothing was paired, and the token is still valid. %s. Tried %s (%s)"
              .formatted(
                  from, to, advice, Words.listed(endpoint.addresses()), LinkClient.describe(e)),
          e);
    }
  }
}
