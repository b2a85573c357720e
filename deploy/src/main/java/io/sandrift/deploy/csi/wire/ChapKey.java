package io.sandrift.deploy.csi.wire;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The key from which the controller and a node derive the same CHAP secret, so that none travels
 * through Kubernetes.
 */
public final class ChapKey {

  private static final int SECRET_BYTES = 16;

  private final SecretKeySpec key;

  public ChapKey(String key) {
    this.key = new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), "HmacSHA256");
  }

  public String secret(String volume, String host) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(key);
      return HexFormat.of()
          .formatHex(
              mac.doFinal((volume + " " + host).getBytes(StandardCharsets.UTF_8)), 0, SECRET_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has HMAC-SHA-256", e);
    }
  }
}
