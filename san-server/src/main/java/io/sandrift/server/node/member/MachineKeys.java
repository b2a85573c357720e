package io.sandrift.server.node.member;

import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;

/**
 * The authority and the certificate in a machine's {@code cluster.dir}. Every machine holds the
 * authority's key, so it renews its own certificate, even after a long time switched off.
 */
public final class MachineKeys {

  private final ClusterDirectory directory;
  private final InstantSource clock;

  /**
   * An authority, in PEM.
   *
   * @param signer its certificate and key
   */
  public record Authority(String certificate, String signer) {
    @Override
    public String toString() {
      return "an authority";
    }
  }

  /**
   * What a new machine is given.
   *
   * @param clusterSecret empty if ZooKeeper keeps it
   */
  public record Shared(Authority authority, String zookeeperPassword, String clusterSecret) {
    @Override
    public String toString() {
      return "the cluster's keys";
    }
  }

  public MachineKeys(ClusterDirectory directory, InstantSource clock) {
    this.directory = directory;
    this.clock = clock;
  }

  /** Makes an authority, and saves nothing. */
  public Authority newAuthority() throws IOException, GeneralSecurityException {
    KeyStore.PrivateKeyEntry made = new Keytool(directory).newAuthority(clock.instant());
    return new Authority(pem("CERTIFICATE", made.getCertificate().getEncoded()), pem(made));
  }

  public Shared shared() throws IOException {
    return new Shared(
        new Authority(
            Files.readString(directory.trusted()), Files.readString(directory.authority())),
        Files.readString(directory.zookeeperPassword()),
        Files.exists(directory.clusterSecret()) ? Files.readString(directory.clusterSecret()) : "");
  }

  /** Saves a cluster's keys, and makes an admin token if there is none. Nothing may be running. */
  public void install(Shared keys) throws IOException {
    directory.write(directory.trusted(), keys.authority().certificate());
    directory.write(directory.authority(), keys.authority().signer());
    directory.write(directory.zookeeperPassword(), keys.zookeeperPassword());
    if (!keys.clusterSecret().isEmpty()) {
      directory.write(directory.clusterSecret(), keys.clusterSecret());
    }
    if (Files.notExists(directory.adminToken())) {
      directory.write(directory.adminToken(), Secrets.random(32) + "\n");
    }
    Files.deleteIfExists(directory.certificate());
  }

  /** Identifies the authority that signs. */
  public String fingerprint() throws IOException, GeneralSecurityException {
    return Secrets.sha256(PemFiles.certificates(directory.authority()).get(0).getEncoded());
  }

  Instant certificateEnd() throws IOException, GeneralSecurityException {
    return PemFiles.certificates(directory.certificate()).get(0).getNotAfter().toInstant();
  }

  /**
   * Makes a new certificate and key if two thirds of the lifetime have passed, or the present ones
   * are unusable or from another authority.
   *
   * @return whether it did
   */
  public synchronized boolean renewIfDue(MachineState state)
      throws IOException, GeneralSecurityException {
    KeyStore.PrivateKeyEntry authority =
        PemFiles.pair(directory.authority(), directory.authority());
    Duration lifetime = state.cluster().certificateLifetime();
    Instant now = clock.instant();
    if (isValid(authority, now, now.plus(lifetime.dividedBy(3)))) {
      return false;
    }
    directory.write(
        directory.certificate(),
        pem(new Keytool(directory).newCertificate(authority, state.machine(), now, lifetime)));
    return true;
  }

  private boolean isValid(KeyStore.PrivateKeyEntry authority, Instant from, Instant until) {
    try {
      X509Certificate own =
          (X509Certificate)
              PemFiles.pair(directory.certificate(), directory.certificate()).getCertificate();
      own.verify(authority.getCertificate().getPublicKey());
      return own.getNotBefore().toInstant().isBefore(from)
          && own.getNotAfter().toInstant().isAfter(until);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      return false;
    }
  }

  private static String pem(KeyStore.PrivateKeyEntry entry) throws GeneralSecurityException {
    StringBuilder text = new StringBuilder();
    for (Certificate certificate : entry.getCertificateChain()) {
      text.append(pem("CERTIFICATE", certificate.getEncoded()));
    }
    return text + pem("PRIVATE KEY", entry.getPrivateKey().getEncoded());
  }

  private static String pem(String label, byte[] encoded) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
