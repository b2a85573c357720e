package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.backup.BackupTargets;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.audit.forward.AuditCopySetting;
import io.sandrift.server.monitoring.audit.forward.AuditForwarding;
import io.sandrift.server.monitoring.audit.forward.ReplacedLogs;
import io.sandrift.server.monitoring.notify.ChannelSender;
import io.sandrift.server.monitoring.notify.Notifications;
import io.sandrift.server.monitoring.support.RecentLog;
import io.sandrift.server.monitoring.support.Redaction;
import io.sandrift.server.monitoring.support.ServerReport;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Creates and holds the components that report to people outside the cluster: alert notifications,
 * the forwarded audit log, and this server's part of the support bundle.
 */
record NodeReporting(Notifications notifications, AuditForwarding audit, ServerReport report) {

  static NodeReporting open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      Alerts alerts,
      AuditTrail trail,
      BackupTargets targets,
      Clock clock,
      CloseableStack parts)
      throws SetupException {
    byte[] clusterSecret = ClusterSecret.find(settings, storage.zookeeper());
    Supplier<String> dashboard =
        () ->
            cluster
                .membership()
                .find(storage.self())
                .map(self -> HostTokenMaker.adminUrl(settings, self))
                .orElse("");
    ChannelSender sender = parts.add(new ChannelSender(storage.self(), dashboard, clusterSecret));
    Notifications notifications =
        parts.add(
            new Notifications(
                storage.self(),
                storage.zookeeper(),
                cluster.membership(),
                cluster.peers().calls(),
                alerts,
                sender,
                settings.get(ServerSettings.NOTIFY_GROUP_WAIT),
                clock));
    notifications.start();
    AuditCopySetting copySetting = parts.add(new AuditCopySetting(storage.zookeeper()));
    copySetting.start();
    ReplacedLogs replacedLogs =
        parts.add(
            new ReplacedLogs(
                storage.zookeeper(), storage.self(), storage.directory().dataId().toString()));
    replacedLogs.start(storage.catalog().replacement().isPresent(), alerts::lastRan);
    AuditForwarding audit =
        parts.add(
            new AuditForwarding(
                storage.self(),
                trail,
                notifications.tables()::channels,
                sender,
                new AuditForwarding.Tables(copySetting, replacedLogs),
                cluster.membership(),
                cluster.peers().calls(),
                clock));
    audit.start();
    Supplier<List<String>> secrets =
        () ->
            Stream.concat(
                    Stream.concat(
                        Stream.of(new String(clusterSecret, StandardCharsets.UTF_8)),
                        targets.secrets().stream()),
                    notifications.tables().channels().stream()
                        .flatMap(channel -> sender.secretOf(channel).stream())
                        .flatMap(String::lines))
                .toList();
    return new NodeReporting(notifications, audit, report(settings, storage.self(), secrets));
  }

  /**
   * @param secrets the secrets to redact, besides those in the files that the settings name
   */
  static ServerReport report(NodeSettings settings, ServerId self, Supplier<List<String>> secrets) {
    Map<String, String> values = new TreeMap<>();
    List<String> inFiles = new ArrayList<>();
    for (Setting<?> setting : ServerSettings.all()) {
      String value = settings.text(setting);
      values.put(setting.key(), value);
      if (setting.key().endsWith("-file") && !value.isEmpty()) {
        inFiles.addAll(linesOf(Path.of(value)));
      }
    }
    return new ServerReport(
        self,
        values,
        () -> new Redaction(Stream.concat(inFiles.stream(), secrets.get().stream()).toList()),
        ServiceLoader.load(RecentLog.class).findFirst().orElse(RecentLog.NONE));
  }

  /** A pipe can't be read a second time, and would block. */
  private static List<String> linesOf(Path file) {
    try {
      return Files.isRegularFile(file) ? TextFile.read(file).lines().toList() : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }

  List<String> warningsAfter(List<String> others) {
    return Stream.concat(others.stream(), notifications.warnings().stream()).toList();
  }
}
