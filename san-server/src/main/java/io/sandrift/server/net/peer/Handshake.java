package io.sandrift.server.net.peer;

import io.sandrift.load.membership.ServerId;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates two servers to each other, and negotiates a version, before any other traffic. Each
 * server proves with an HMAC-SHA-256 over both nonces and both names that it knows the cluster's
 * secret. Knows neither channels nor time.
 *
 * <pre>
 *   connecting                                 accepting
 *     HELLO   versions, id, nonce, lane  ──▶
 *                                        ◀──   WELCOME  version, id, nonce, proof
 *     PROOF   proof                      ──▶
 *                                        ◀──   READY
 * </pre>
 *
 * <p>The HMAC leaves out a HELLO's lane and newest version. The lane only picks a thread.
 * Protection against changes on the wire needs TLS anyway.
 */
final class Handshake {

  static final int NONCE_BYTES = 16;

  /** Largest frame data during the handshake. */
  static final int MAX_BYTES = 4096;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final ServerId self;
  private final byte[] secret;
  private final PeerVersions versions;
  private final Supplier<String> nonces;

  /**
   * @param secret at least 16 bytes
   * @param versions the protocol versions that this server speaks
   */
  Handshake(ServerId self, byte[] secret, PeerVersions versions) {
    this(self, secret, versions, Handshake::draw);
  }

  /**
   * @param nonces supplies a new nonce each time
   */
  Handshake(ServerId self, byte[] secret, PeerVersions versions, Supplier<String> nonces) {
    if (secret.length < 16) {
      throw new IllegalArgumentException(
          "the cluster's secret has " + secret.length + " bytes, expected 16 or more");
    }
    this.self = self;
    this.secret = secret.clone();
    this.versions = versions;
    this.nonces = nonces;
  }

  // ---- The connecting side.

  HelloFrame hello(String lane) {
    return new HelloFrame(versions, self, nonces.get(), lane);
  }

  /**
   * Checks the accepting side's reply.
   *
   * @return why the connection can't be used; null if it can
   */
  @Nullable String objection(ServerId expected, HelloFrame hello, WelcomeFrame welcome) {
    if (!welcome.server().equals(expected)) {
      return "server " + welcome.server() + " answers at its address";
    }
    if (!isSame(proof("accepting", hello, welcome), welcome.proof())) {
      return "it doesn't know the cluster's secret; check cluster.secret-file";
    }
    if (!versions.contains(welcome.version())) {
      return "it wants version " + welcome.version() + " of the peer protocol, not " + versions;
    }
    return null;
  }

  ProofFrame proof(HelloFrame hello, WelcomeFrame welcome) {
    return new ProofFrame(proof("connecting", hello, welcome));
  }

  // ---- The accepting side.

  /** Returns a WELCOME, or a REFUSED. */
  PeerFrame answer(HelloFrame hello) {
    int version = versions.highestCommon(hello.versions());
    if (version == 0 && hello.versions().newest() < PeerVersions.OLDEST) {
      return new RefusedFrame(hello.versions().refusalOf(hello.server()));
    }
    if (version == 0) {
      return new RefusedFrame(
          "server "
              + self
              + " speaks "
              + versions
              + " of the peer protocol, and server "
              + hello.server()
              + " speaks "
              + hello.versions()
              + "; run versions that are one step apart at most");
    }
    WelcomeFrame unproven = new WelcomeFrame(version, self, nonces.get(), "");
    return new WelcomeFrame(version, self, unproven.nonce(), proof("accepting", hello, unproven));
  }

  boolean isProven(HelloFrame hello, WelcomeFrame welcome, ProofFrame proof) {
    return isSame(proof("connecting", hello, welcome), proof.proof());
  }

  private static String draw() {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    return HexFormat.of().formatHex(nonce);
  }

  /** Compares in constant time. */
  private static boolean isSame(String expected, String given) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.US_ASCII), given.getBytes(StandardCharsets.US_ASCII));
  }

  private String proof(String side, HelloFrame hello, WelcomeFrame welcome) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, "HmacSHA256"));
      cover(mac, hello.versions().oldest(), hello.server(), hello.nonce());
      cover(mac, welcome.version(), welcome.server(), welcome.nonce());
      return HexFormat.of().formatHex(mac.doFinal(side.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has HmacSHA256", e);
    }
  }

  private static void cover(Mac mac, int version, ServerId server, String nonce) {
    mac.update((version + " " + server + " ").getBytes(StandardCharsets.UTF_8));
    mac.update(HexFormat.of().parseHex(nonce));
  }
}
