package io.sandrift.server.node;

import io.sandrift.server.admin.snapshots.SnapshotSpaceCheck;
import io.sandrift.server.admin.volumes.DefaultCacheMode;
import io.sandrift.server.admin.volumes.ReplicaAdmission;
import io.sandrift.server.backup.BackupContext;
import io.sandrift.server.backup.BackupHealth;
import io.sandrift.server.backup.Backups;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts the backup service, and connects it to the server's volumes, metrics and alerts. */
final class NodeBackups {

  private NodeBackups() {}

  static Backups start(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      SnapshotSpaceCheck room,
      ReplicaAdmission admission,
      CloseableStack parts)
      throws SetupException {
    DefaultCacheMode cacheMode =
        new DefaultCacheMode(CacheMode.of(settings.get(ServerSettings.VOLUME_CACHE_MODE)));
    Backups backups =
        parts.add(
            new Backups(
                new BackupContext(
                    storage.self(),
                    storage.directory().path(),
                    storage.zookeeper(),
                    ClusterSecret.find(settings, storage.zookeeper()),
                    cluster.membership(),
                    cluster.peers().calls(),
                    volumes.catalog(),
                    volumes.catalogCache(),
                    volumes.upkeep().snapshots(),
                    volumes.internalDisks(cluster),
                    volumes.standbys(storage, cluster),
                    volumes.access().lists(),
                    volumes.access().imports(),
                    volumes.access().users()::prefixes,
                    room::require,
                    spec -> admission.admitRestored(cacheMode.restored(spec)),
                    () ->
                        cluster.servers().stream()
                            .mapToDouble(volumes.data().load()::slowdown)
                            .max()
                            .orElse(1),
                    volumes.upkeep().clock())));
    try {
      backups.start();
    } catch (CatalogException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    Measurements metrics = volumes.data().load().measurements();
    BackupHealth health = backups.health();
    metrics.register(ServerMetrics.BACKUP_READ, backups::readBytes);
    metrics.register(ServerMetrics.BACKUP_WRITTEN, backups::writtenBytes);
    metrics.register(ServerMetrics.BACKUPS_OVERDUE, () -> health.overdue().size());
    metrics.register(ServerMetrics.BACKUPS_FAILED, () -> health.failed().size());
    metrics.register(ServerMetrics.BACKUPS_UNVERIFIED, () -> health.unverified().size());
    metrics.register(ServerMetrics.VOLUMES_WITHOUT_BACKUP, () -> health.withoutBackup().size());
    return backups;
  }

  static List<Finding> findings(BackupHealth health) {
    return Stream.of(
            finding(AlertType.BACKUP_OVERDUE, "backups are overdue of ", health.overdue()),
            finding(AlertType.BACKUP_FAILED, "backup jobs have failed for ", health.failed()),
            finding(
                AlertType.BACKUP_AFTER_LOSS,
                "data may have been lost since a backup of ",
                health.afterLoss()),
            finding(
                AlertType.STANDBY_BEHIND, "standby volumes have fallen behind: ", health.behind()),
            finding(
                AlertType.BACKUP_VERIFICATION_FAILED,
                "verification has failed for backups of ",
                health.unverified()))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Finding> finding(
      AlertType type, String words, List<BackupHealth.Trouble> troubles) {
    List<String> subjects =
        troubles.stream().map(BackupHealth.Trouble::subject).distinct().toList();
    return troubles.stream()
        .findFirst()
        .map(
            first ->
                new Finding(
                    type,
                    words
                        + Words.listed(subjects)
                        + " ("
                        + first.reason()
                        + "); see 'sandrift backup status'",
                    subjects.stream().filter(subject -> !subject.contains(" ")).toList()));
  }
}
