package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.backup.BackupHealth;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.alert.LoadFindings;
import io.sandrift.server.monitoring.alert.VolumeFindings;
import io.sandrift.server.monitoring.audit.AuditTrail;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports alerts and servers, on the thread {@code history}. A round in which nothing has changed
 * sends nothing.
 */
final class HistoryRounds implements Membership.Listener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HistoryRounds.class);
  private static final Duration PAUSE = Duration.ofSeconds(10);

  /** How long a stop waits to be recorded as one. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(2);

  /** How long an alert tells of a restored disk or catalog. */
  private static final Duration RESTORE_TOLD = Duration.ofHours(1);

  private final Clock clock;
  private final Instant startedAt;
  private final History history;
  private final HistorySaving saving;
  private final StorageStage storage;
  private final VolumeStage volumes;
  private final NodeStatus status;
  private final ZooKeeperStatus zookeeper;
  private final VolumeFindings volumeFindings;
  private final BackupHealth backups;
  private final MachineRounds machine;
  private final Worker thread = new Worker("history");

  private volatile boolean isStarted;

  /** Confined to {@code load-monitor}. */
  private long lastPromisedBytes;

  private @Nullable Instant unreportedOutage;

  private interface Step {
    void run() throws Exception;
  }

  HistoryRounds(
      History history,
      AuditTrail trail,
      StorageStage storage,
      VolumeStage volumes,
      NodeStatus status,
      ZooKeeperStatus zookeeper,
      VolumeFindings volumeFindings,
      BackupHealth backups,
      MachineRounds machine,
      Clock clock) {
    this.clock = clock;
    this.startedAt = clock.instant();
    this.history = history;
    this.saving = new HistorySaving(history, trail, clock);
    this.storage = storage;
    this.volumes = volumes;
    this.status = status;
    this.zookeeper = zookeeper;
    this.volumeFindings = volumeFindings;
    this.backups = backups;
    this.machine = machine;
  }

  /** Called once this server is a member. */
  void start() {
    isStarted = true;
    saving.start();
    volumes.load().monitor().addListener(this::sampled);
    volumes.mirror().watchMaps(map -> volumeFindings.changed());
    history
        .alerts()
        .start(
            () -> {
              volumeFindings.changed();
              saving.copyEvents();
            });
    history.membership().addListener(this);
    membersChanged();
    thread.every(
        Duration.ofSeconds(catalogFindings().isEmpty() ? PAUSE.toSeconds() : 0),
        PAUSE,
        guarded(this::round));
  }

  /**
   * Records a sample, on {@code load-monitor}. A change of provisioned space is checked at once, so
   * that an administrator who was just warned of overcommit finds its alert, too.
   */
  private void sampled(Sample sample) {
    long promised = history.promises().totalBytes();
    history
        .trends()
        .add(sample, volumes.load().get(), history.promises().bytesAt(storage.self()), promised);
    if (promised != lastPromisedBytes
        && history.capacity().overcommit(0).isPresent()
        && history.alerts().open().stream().noneMatch(alert -> alert.is(AlertType.OVERCOMMITTED))) {
      thread.execute(guarded(this::round));
    }
    lastPromisedBytes = promised;
  }

  @Override
  public void present(Member member) {
    membersChanged();
  }

  @Override
  public void gone(ServerId id) {
    membersChanged();
  }

  private void membersChanged() {
    thread.execute(
        guarded(
            () -> {
              if (speaksForCluster()) {
                history.alerts().reportMembers();
              }
            }));
  }

  private void round() throws Exception {
    Optional<Instant> away = zookeeper.awaySince();
    if (away.isPresent()) {
      unreportedOutage = away.get();
      history.alerts().noteOwn(ownFindings());
      return;
    }
    Alerts alerts = history.alerts();
    if (unreportedOutage != null) {
      alerts.reportOutage(unreportedOutage);
      unreportedOutage = null;
    }
    alerts.reportOwn(ownFindings());
    if (speaksForCluster()) {
      alerts.reportMembers();
      alerts.reportCluster(clusterFindings());
    }
  }

  private boolean speaksForCluster() {
    return zookeeper.awaySince().isEmpty() && history.keepers().indexOf(storage.self()) == 0;
  }

  private List<Finding> catalogFindings() {
    List<Finding> findings = new ArrayList<>();
    List<String> obstacles = volumes.guard().obstacles();
    if (!obstacles.isEmpty()) {
      findings.add(
          new Finding(
              AlertType.CATALOG_OUTDATED,
              "server "
                  + storage.self()
                  + " refuses to open volumes: "
                  + obstacles.get(0)
                  + (obstacles.size() > 1 ? "; its log names more" : "")));
    }
    Instant recently = clock.instant().minus(RESTORE_TOLD);
    volumes
        .guard()
        .restoredSince(recently)
        .ifPresent(words -> findings.add(new Finding(AlertType.CATALOG_RESTORED, words)));
    storage
        .catalog()
        .oldDisk()
        .filter(words -> startedAt.isAfter(recently))
        .ifPresent(words -> findings.add(new Finding(AlertType.DISK_RESTORED, words)));
    return findings;
  }

  private List<Finding> ownFindings() {
    ServerId self = storage.self();
    List<Finding> findings = new ArrayList<>(history.capacity().ownFindings());
    Optional.ofNullable(volumes.load().get().find(self))
        .map(LoadFindings::of)
        .ifPresent(findings::addAll);
    findings.addAll(catalogFindings());
    machine.ownFinding().ifPresent(findings::add);
    findings.addAll(volumes.disks().findings(clock.instant().minus(RESTORE_TOLD)));
    volumes
        .comparer()
        .report()
        .problem()
        .ifPresent(
            problem ->
                findings.add(
                    new Finding(AlertType.COPIES_DIFFERED, "server " + self + " " + problem)));
    status
        .damage()
        .ifPresent(
            damage ->
                findings.add(
                    new Finding(AlertType.BLOCKS_DAMAGED, "server " + self + " " + damage)));
    if (storage.store().health().hasFailed()) {
      findings.add(
          new Finding(
              AlertType.DISK_FAILED,
              "the disk of server " + self + " has failed; check it, then restart"));
    } else if (storage.store().health().isHung()) {
      findings.add(
          new Finding(
              AlertType.DISK_HUNG, "the disk of server " + self + " doesn't answer; check it"));
    }
    return findings;
  }

  private List<Finding> clusterFindings() {
    List<Finding> findings = new ArrayList<>(volumeFindings.next());
    history.capacity().overcommit(0).ifPresent(findings::add);
    findings.addAll(NodeBackups.findings(backups));
    findings.addAll(machine.clusterFindings());
    return findings;
  }

  private Runnable guarded(Step step) {
    return () -> {
      try {
        step.run();
      } catch (Exception e) {
        if (!thread.isClosed()) {
          log.warn("Alerts and events are recorded later: {}", e.toString());
        }
      }
    };
  }

  @Override
  public void close() {
    thread.finish();
    if (isStarted && zookeeper.awaySince().isEmpty()) {
      CompletableFuture.runAsync(guarded(() -> history.alerts().reportStop(status.self())))
          .completeOnTimeout(null, STOP_LIMIT.toSeconds(), TimeUnit.SECONDS)
          .join();
    }
    saving.close();
  }
}
