package io.sandrift.server.node.member;

import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Manages the files of the cluster's certificate authority, and the machine's own TLS certificate,
 * in {@code cluster.dir}. Every machine holds the authority's key, so it renews its own
 * certificate, even after a long time switched off.
 *
 * <p>The authority has two certificates with one key. The one in {@code authority.key} never
 * changes, and join tokens carry its fingerprint. The one in {@code authority.pem} is for users:
 * its name constraints permit only the cluster's names, and it is reissued when they change. Java
 * ignores the name constraints of a trusted certificate, so the machines accept each other even
 * while their files differ.
 */
public final class MachineKeys {

  private static final String NAME_CONSTRAINTS = "2.5.29.30";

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
  public Authority newAuthority(Collection<String> names)
      throws IOException, GeneralSecurityException {
    KeyStore.PrivateKeyEntry made = Certificates.newAuthority(clock.instant());
    return new Authority(
        PemFiles.text(Certificates.withNameConstraints(made, withLoopback(names))),
        PemFiles.text(made));
  }

  /** Limits {@code authority.pem} to these names. No rotation may be running. */
  void constrainAuthorityTo(Collection<String> names) throws IOException, GeneralSecurityException {
    X509Certificate wanted =
        Certificates.withNameConstraints(
            PemFiles.pair(directory.authority(), directory.authority()), withLoopback(names));
    X509Certificate present = CertificateAuthorities.read(directory.trusted()).get(0);
    if (!Arrays.equals(
        wanted.getExtensionValue(NAME_CONSTRAINTS), present.getExtensionValue(NAME_CONSTRAINTS))) {
      directory.write(directory.trusted(), PemFiles.text(wanted));
    }
  }

  /** Loopback is for tunnels to the dashboard. */
  private static Set<String> withLoopback(Collection<String> names) {
    Set<String> all = new TreeSet<>(names);
    all.addAll(List.of("localhost", "127.0.0.1"));
    return all;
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
    return Secrets.sha256(CertificateAuthorities.read(directory.authority()).get(0).getEncoded());
  }

  Instant certificateEnd() throws IOException, GeneralSecurityException {
    return CertificateAuthorities.read(directory.certificate()).get(0).getNotAfter().toInstant();
  }

  /**
   * Makes a new certificate and key if two thirds of the lifetime have passed, or the present ones
   * are unusable, for other names, or from another authority.
   *
   * @return whether it did
   */
  public synchronized boolean renewIfDue(MachineState state)
      throws IOException, GeneralSecurityException {
    Duration lifetime = state.cluster().certificateLifetime();
    List<String> groupNames = state.cluster().names();
    if (!groupNames.isEmpty()) {
      renew(directory.groupCertificate(), "Sandrift cluster", Set.copyOf(groupNames), lifetime);
    }
    return renew(
        directory.certificate(), state.machine().name(), withLoopback(state.names()), lifetime);
  }

  private boolean renew(Path file, String holder, Set<String> names, Duration lifetime)
      throws IOException, GeneralSecurityException {
    KeyStore.PrivateKeyEntry authority =
        PemFiles.pair(directory.authority(), directory.authority());
    Instant now = clock.instant();
    try {
      X509Certificate own = (X509Certificate) PemFiles.pair(file, file).getCertificate();
      own.verify(authority.getCertificate().getPublicKey());
      if (PemFiles.names(own).equals(names)
          && own.getNotBefore().toInstant().isBefore(now)
          && own.getNotAfter().toInstant().isAfter(now.plus(lifetime.dividedBy(3)))) {
        return false;
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      // An unusable file is replaced.
    }
    directory.write(
        file, PemFiles.text(Certificates.issue(authority, holder, names, now, lifetime)));
    return true;
  }
}
