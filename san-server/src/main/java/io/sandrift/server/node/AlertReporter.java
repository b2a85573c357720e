package io.sandrift.server.node;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.net.path.PathWatch;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically runs a server's health checks and publishes the resulting alerts, on the thread
 * {@code history}. One server also reports the cluster-wide alerts and the changes of membership. A
 * run in which nothing has changed sends nothing.
 */
final class AlertReporter implements Membership.Listener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AlertReporter.class);
  private static final Duration PAUSE = Duration.ofMillis(AlertType.SKIP_DELAYS ? 400 : 10_000);

  /** How long a shutdown waits until it is recorded as an orderly stop. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final NodeMonitoring history;
  private final HistoryWriter saving;
  private final StorageStage storage;
  private final VolumeStage volumes;
  private final NodeStatus status;
  private final PathWatch paths;
  private final ZooKeeperStatus zookeeper;
  private final NodeFindings findings;
  private final Worker thread;

  private volatile boolean isStarted;

  /** Confined to {@code load-monitor}. */
  private long lastProvisionedBytes;

  private @Nullable Instant unreportedOutage;

  private interface Step {
    void run() throws Exception;
  }

  AlertReporter(
      NodeMonitoring history,
      AuditTrail trail,
      StorageStage storage,
      VolumeStage volumes,
      NodeQueries queries,
      NodeFindings findings,
      Clock clock) {
    this.thread = Worker.deferrable("history");

    this.history = history;
    this.saving = new HistoryWriter(history, trail, clock);
    this.storage = storage;
    this.volumes = volumes;
    this.status = queries.status();
    this.paths = queries.paths();
    this.zookeeper = queries.link();
    this.findings = findings;
  }

  /** Called once this server is a member. */
  void start() {
    isStarted = true;
    saving.start();
    volumes.data().load().monitor().addListener(this::sampled);
    volumes.catalogCache().watchMaps(map -> findings.volumesChanged());
    history
        .alerts()
        .start(
            () -> {
              findings.volumesChanged();
              saving.copyEvents();
            });
    history.starvation().start(this::starvationChanged);
    history.membership().addListener(this);
    membersChanged();
    thread.every(
        Duration.ofSeconds(findings.ofCatalog().isEmpty() ? PAUSE.toSeconds() : 0),
        PAUSE,
        guarded(this::checkAndReport));
  }

  /**
   * Records a sample, on {@code load-monitor}. A change of provisioned space is checked at once, so
   * that an administrator who was just warned of overcommit finds its alert, too.
   */
  private void sampled(Sample sample) {
    long provisioned = history.promises().totalBytes();
    history
        .trends()
        .add(
            sample,
            volumes.data().load().get(),
            history.promises().bytesAt(storage.self()),
            provisioned);
    if (provisioned != lastProvisionedBytes
        && history.capacity().overcommit(0).isPresent()
        && history.alerts().open().stream().noneMatch(alert -> alert.is(AlertType.OVERCOMMITTED))) {
      thread.execute(guarded(this::checkAndReport));
    }
    lastProvisionedBytes = provisioned;
  }

  private void starvationChanged(Optional<Finding> finding) {
    history.alerts().noteStarvation(finding);
    thread.execute(guarded(this::checkAndReport));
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
              if (isClusterReporter()) {
                history.alerts().reportMembers();
              }
            }));
  }

  private void checkAndReport() throws Exception {
    Optional<Instant> away = zookeeper.awaySince();
    if (away.isPresent()) {
      if (history.alerts().isOutage(away.get())) {
        unreportedOutage = away.get();
      }
      history.alerts().noteOwn(findings.ofServer());
      return;
    }
    Alerts alerts = history.alerts();
    if (unreportedOutage != null) {
      alerts.reportOutage(unreportedOutage);
      unreportedOutage = null;
    }
    alerts.reportOwn(findings.ofServer());
    if (isClusterReporter()) {
      alerts.reportMembers();
      alerts.reportCluster(findings.ofCluster());
    }
  }

  private boolean isClusterReporter() {
    return zookeeper.awaySince().isEmpty()
        && history.serversByUptime().stream()
            .min(Comparator.comparing(paths.view()::isCutOff))
            .equals(Optional.of(storage.self()));
  }

  private Runnable guarded(Step step) {
    return () -> {
      try {
        step.run();
      } catch (Exception e) {
        FaultHandler.reportIfBug("Recording alerts", e);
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
          .completeOnTimeout(null, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .join();
    }
    saving.close();
  }
}
