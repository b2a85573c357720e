package io.sandrift.deploy.csi.wire;

import io.sandrift.volume.text.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Derives the CHAP secret (the iSCSI login password) for a volume and a host from a key that the
 * CSI controller and the node plugins share. Both sides compute the same secret, so no CHAP secret
 * has to travel through Kubernetes.
 */
public final class ChapKey {

  private static final int SECRET_BYTES = 16;

  private final byte[] key;

  public ChapKey(String key) {
    this.key = key.getBytes(StandardCharsets.UTF_8);
  }

  public String secret(String volume, String host) {
    return HexFormat.of().formatHex(Hashes.hmac(key, volume + " " + host), 0, SECRET_BYTES);
  }
}
