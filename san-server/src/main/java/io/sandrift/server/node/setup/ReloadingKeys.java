package io.sandrift.server.node.setup;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS key manager that reloads its certificate and key when their files change, so that a renewal
 * needs no restart. Each handshake checks the files. Safe for all threads.
 */
final class ReloadingKeys extends X509ExtendedKeyManager {

  private final WatchedFiles<KeyStore.PrivateKeyEntry> files;

  private final WatchedFiles<Map<String, KeyStore.PrivateKeyEntry>> named;

  /** A machine's dashboard hides the root, which has no name limits, so that nobody imports it. */
  private final boolean omitsRoot;

  /** The last few, by alias, so that a handshake gets a chain and a key that belong together. */
  private final NavigableMap<Long, KeyStore.PrivateKeyEntry> recent = new TreeMap<>();

  ReloadingKeys(Path certificate, Path key) throws IOException, GeneralSecurityException {
    this(certificate, key, null);
  }

  /**
   * @param byName while this file exists, it serves the callers that ask for one of its names (SNI)
   */
  ReloadingKeys(Path certificate, Path key, @Nullable Path byName)
      throws IOException, GeneralSecurityException {
    files = new WatchedFiles<>(List.of(certificate, key), () -> PemFiles.pair(certificate, key));
    named = new WatchedFiles<>(Stream.ofNullable(byName).toList(), () -> readNamed(byName));
    omitsRoot = byName != null;
    recent.put(0L, files.get());
  }

  private static Map<String, KeyStore.PrivateKeyEntry> readNamed(@Nullable Path file)
      throws IOException, GeneralSecurityException {
    if (file == null || Files.notExists(file)) {
      return Map.of();
    }
    KeyStore.PrivateKeyEntry pair = PemFiles.pair(file, file);
    return PemFiles.names((X509Certificate) pair.getCertificate()).stream()
        .collect(Collectors.toMap(name -> name, name -> pair));
  }

  private KeyStore.PrivateKeyEntry askedFor(SSLEngine engine) {
    Map<String, KeyStore.PrivateKeyEntry> byName = named.get();
    if (!byName.isEmpty()
        && engine.getHandshakeSession() instanceof ExtendedSSLSession session
        && !session.getRequestedServerNames().isEmpty()
        && session.getRequestedServerNames().get(0) instanceof SNIHostName asked) {
      String name = asked.getAsciiName().toLowerCase(Locale.ROOT);
      return byName.getOrDefault(
          name, byName.getOrDefault(name.replaceFirst("^[^.]+", "*"), files.get()));
    }
    return files.get();
  }

  private @Nullable String alias(String... keyTypes) {
    return aliasOf(files.get(), keyTypes);
  }

  private synchronized @Nullable String aliasOf(KeyStore.PrivateKeyEntry now, String... keyTypes) {
    long alias =
        recent.keySet().stream()
            .filter(each -> now.equals(recent.get(each)))
            .findAny()
            .orElse(recent.lastKey() + 1);
    recent.put(alias, now);
    recent.headMap(recent.lastKey() - 3).clear();
    // A type may also name the signer's algorithm, as in EC_RSA.
    String algorithm = now.getPrivateKey().getAlgorithm();
    return Arrays.stream(keyTypes).anyMatch(type -> algorithm.equals(type.split("_")[0]))
        ? Long.toString(alias)
        : null;
  }

  private synchronized KeyStore.PrivateKeyEntry entry(String alias) {
    return recent.getOrDefault(Long.valueOf(alias), recent.lastEntry().getValue());
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    X509Certificate[] chain =
        Arrays.stream(entry(alias).getCertificateChain()).toArray(X509Certificate[]::new);
    X509Certificate last = chain[chain.length - 1];
    boolean endsInRoot =
        chain.length > 1 && last.getSubjectX500Principal().equals(last.getIssuerX500Principal());
    return omitsRoot && endsInRoot ? Arrays.copyOf(chain, chain.length - 1) : chain;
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
    return aliasOf(askedFor(engine), keyType);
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
