package io.sandrift.server.node.setup;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A certificate and its key, which may be replaced while the process runs. Each handshake looks at
 * the files. Safe for all threads.
 */
final class ReloadingKeys extends X509ExtendedKeyManager {

  private final WatchedFiles<KeyStore.PrivateKeyEntry> files;

  /** The last two, by alias, so that a handshake gets a chain and a key that belong together. */
  private final NavigableMap<Long, KeyStore.PrivateKeyEntry> recent = new TreeMap<>();

  ReloadingKeys(Path certificate, Path key) throws IOException, GeneralSecurityException {
    files = new WatchedFiles<>(List.of(certificate, key), () -> PemFiles.pair(certificate, key));
    recent.put(0L, files.get());
  }

  private synchronized @Nullable String alias(String... keyTypes) {
    KeyStore.PrivateKeyEntry now = files.get();
    if (!now.equals(recent.lastEntry().getValue())) {
      recent.put(recent.lastKey() + 1, now);
      recent.headMap(recent.lastKey() - 1).clear();
    }
    // A type may also name the signer's algorithm, as in EC_RSA.
    String algorithm = now.getPrivateKey().getAlgorithm();
    return Arrays.stream(keyTypes).anyMatch(type -> algorithm.equals(type.split("_")[0]))
        ? recent.lastKey().toString()
        : null;
  }

  private synchronized KeyStore.PrivateKeyEntry entry(String alias) {
    return recent.getOrDefault(Long.valueOf(alias), recent.lastEntry().getValue());
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return Arrays.stream(entry(alias).getCertificateChain()).toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return entry(alias).getPrivateKey();
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return alias(keyTypes);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    return alias(keyType);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return alias(keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return alias(keyType);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return Stream.ofNullable(alias(keyType)).toArray(String[]::new);
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return getClientAliases(keyType, issuers);
  }
}
