package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Monitors the expiry of this server's TLS certificates, whoever issued them, for a metric and an
 * alert. Safe for all threads.
 */
final class CertificateWatch {

  private static final String DASHBOARD = "dashboard";
  private static final Duration WARNING = Duration.ofDays(30);

  private final ServerId self;
  private final Map<String, Path> files = new LinkedHashMap<>();
  private final Map<String, X509Certificate> certificates = new ConcurrentHashMap<>();
  private final Optional<MachineState> machine;
  private final Path renewed;
  private final InstantSource clock;

  CertificateWatch(
      NodeSettings settings, ServerId self, Optional<MachineState> machine, InstantSource clock) {
    this.self = self;
    this.machine = machine;
    this.renewed = ClusterDirectory.of(settings).certificate();
    this.clock = clock;
    Map.of(
            "peer", ServerSettings.PEER_TLS_CERTIFICATE,
            "admin", ServerSettings.ADMIN_TLS_CERTIFICATE,
            "zookeeper", ServerSettings.ZOOKEEPER_TLS_IDENTITY)
        .forEach(
            (link, setting) -> {
              if (!settings.get(setting).isEmpty()) {
                files.put(link, Path.of(settings.get(setting)));
              }
            });
    if (machine.isPresent()) {
      files.put(DASHBOARD, ClusterDirectory.of(settings).dashboardCertificate());
    }
    read();
  }

  void registerMetrics(Measurements measurements) {
    measurements.register(
        ServerMetrics.CERTIFICATE_LEFT,
        () ->
            certificates.keySet().stream()
                .mapToDouble(link -> (double) timeLeft(link).toSeconds())
                .min()
                .orElse(Double.POSITIVE_INFINITY));
  }

  private Duration timeLeft(String link) {
    return Duration.between(clock.instant(), expiry(link));
  }

  private Instant expiry(String link) {
    X509Certificate its = certificates.get(link);
    return its == null ? Instant.EPOCH : its.getNotAfter().toInstant();
  }

  /** Reads the files again. Blocks. */
  Optional<Finding> finding() {
    read();
    return certificates.keySet().stream()
        .filter(link -> timeLeft(link).compareTo(warningFor(link)) < 0)
        .min(Comparator.comparing(this::timeLeft))
        .map(
            link ->
                new Finding(
                    AlertType.CERTIFICATE_EXPIRING,
                    "the certificate %s of server %s is valid only until %s; %s"
                        .formatted(
                            files.get(link),
                            self,
                            expiry(link),
                            isRenewed(link)
                                ? "the log of sandrift-zookeeper says why it isn't renewed"
                                : link.equals(DASHBOARD)
                                    ? "give a new one to 'sandrift cluster certificate'"
                                    : "replace the file")));
  }

  /**
   * Returns the remaining lifetime below which to warn: a sixth, since renewal is due at a third.
   */
  static Duration warningFor(MachineState.Cluster cluster) {
    return cluster.certificateLifetime().dividedBy(6);
  }

  private Duration warningFor(String link) {
    X509Certificate its = certificates.get(link);
    if (its != null && link.equals(DASHBOARD)) {
      // Public authorities issue some for only six days, which would always warn.
      return Finding.noticeOfExpiry(Duration.between(its.getNotBefore().toInstant(), expiry(link)));
    }
    return isRenewed(link) ? warningFor(machine.orElseThrow().cluster()) : WARNING;
  }

  private boolean isRenewed(String link) {
    return machine.isPresent() && renewed.equals(files.get(link));
  }

  private void read() {
    files.forEach(
        (link, file) -> {
          try {
            certificates.put(
                link, PemFiles.firstToExpire(PemFiles.chain(CertificateAuthorities.read(file))));
          } catch (IOException e) {
            // The certificate that was read last stays in use, unless it was taken back.
            if (link.equals(DASHBOARD)) {
              certificates.remove(link);
            }
          }
        });
  }
}
