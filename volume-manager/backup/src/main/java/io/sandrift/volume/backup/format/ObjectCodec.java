package io.sandrift.volume.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.volume.text.Hashes;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Hashes, compresses and encrypts the content of backup objects, and reverses that. Safe for all
 * threads.
 *
 * <p>The nonces are random; docs/reference/backup-format.md has the odds of a repeated one.
 */
final class ObjectCodec {

  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /** Smaller jobs would lose more by the warm-up than they gain. */
  private static final int CIPHERS_BEFORE_WARM_UP = 12;

  private final AtomicLong ciphers = new AtomicLong();
  private final SecureRandom random = new SecureRandom();
  private final byte @Nullable [] hashKey;
  private final @Nullable SecretKeySpec cipherKey;
  private final String keyCheck;

  /**
   * @param key null for a target without encryption
   */
  ObjectCodec(String targetId, byte @Nullable [] key) {
    this.hashKey = key == null ? null : derive(key, "hash", targetId);
    this.cipherKey = key == null ? null : new SecretKeySpec(derive(key, "cipher", targetId), "AES");
    this.keyCheck = key == null ? "" : HexFormat.of().formatHex(derive(key, "check", targetId));
  }

  /** A public value by which a wrong key is recognised; empty without a key. */
  String keyCheck() {
    return keyCheck;
  }

  byte[] hash(byte[] content) {
    return hashKey == null ? Hashes.sha256().digest(content) : Hashes.hmac(hashKey, content);
  }

  byte[] encode(String name, byte[] content) {
    byte[] body = Zstd.pack(content);
    return cipherKey == null ? body : encrypt(name, body, body.length);
  }

  /**
   * @throws BackupDamageException if the bytes aren't an object of that name and at most that
   *     length
   */
  byte[] decode(String name, byte[] stored, int mostBytes) {
    return Zstd.unpack(cipherKey == null ? stored : decrypt(name, stored), mostBytes)
        .orElseThrow(() -> new BackupDamageException(name, "is damaged"));
  }

  private byte[] encrypt(String name, byte[] body, int length) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] stored = Arrays.copyOf(nonce, NONCE_BYTES + length + TAG_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, name, stored).doFinal(body, 0, length, stored, NONCE_BYTES);
      return stored;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has AES-GCM", e);
    }
  }

  private byte[] decrypt(String name, byte[] stored) {
    if (stored.length < NONCE_BYTES + TAG_BYTES) {
      throw new BackupDamageException(name, "is cut short");
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, name, stored)
          .doFinal(stored, NONCE_BYTES, stored.length - NONCE_BYTES);
    } catch (GeneralSecurityException e) {
      throw new BackupDamageException(name, "is damaged");
    }
  }

  private Cipher cipher(int mode, String name, byte[] stored) throws GeneralSecurityException {
    if (ciphers.incrementAndGet() > CIPHERS_BEFORE_WARM_UP) {
      CipherWarmUp.ensureDone();
    }
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, cipherKey, new GCMParameterSpec(8 * TAG_BYTES, stored, 0, NONCE_BYTES));
    cipher.updateAAD(name.getBytes(UTF_8));
    return cipher;
  }

  private static byte[] derive(byte[] key, String purpose, String targetId) {
    return Hashes.hmac(key, purpose + " " + targetId);
  }
}
