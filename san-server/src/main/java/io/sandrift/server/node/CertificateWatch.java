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
import io.sandrift.volume.files.Authorities;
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
 * Monitors the expiry of this server's TLS certificates, whoever issued them, for a metric and an alert. Safe for all threads.
 */
final class CertificateWatch {

  private static final String DASHBOARD = "dashboard";
  private static final Duration WARNING = Duration.ofDays(30);

  private final ServerId self;
  private final Map<String, Path> files = new LinkedHashMap<>();
  private final Map<String, X509Certificate> ending = new ConcurrentHashMap<>();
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

  void measureIn(Measurements measurements) {
    measurements.register(
        ServerMetrics.CERTIFICATE_LEFT,
        () ->
            ending.keySet().stream()
                .mapToDouble(link -> (double) left(link).toSeconds())
                .min()
                .orElse(Double.POSITIVE_INFINITY));
  }

  private Duration left(String link) {
    return Duration.between(clock.instant(), end(link));
  }

  private Instant end(String link) {
    X509Certificate its = ending.get(link);
    return its == null ? Instant.EPOCH : its.getNotAfter().toInstant();
  }

  /** Reads the files again. Blocks. */
  Optional<Finding> finding() {
    read();
    return ending.keySet().stream()
        .filter(link -> left(link).compareTo(warningFor(link)) < 0)
        .min(Comparator.comparing(this::left))
        .map(
            link ->
                new Finding(
                    AlertType.CERTIFICATE_EXPIRING,
                    "the certificate %s of server %s is valid only until %s; %s"
                        .formatted(
                            files.get(link),
                            self,
                            end(link),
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
    X509Certificate its = ending.get(link);
    if (its != null && link.equals(DASHBOARD)) {
      // Public authorities issue some for only six days, which would always warn.
      return Finding.noticeOfExpiry(Duration.between(its.getNotBefore().toInstant(), end(link)));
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
            ending.put(link, PemFiles.firstToExpire(PemFiles.chain(Authorities.read(file))));
          } catch (IOException e) {
            // The certificate that was read last stays in use, unless it was taken back.
            if (link.equals(DASHBOARD)) {
              ending.remove(link);
            }
          }
        });
  }
}
