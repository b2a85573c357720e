package io.sandrift.server.node;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.admin.cluster.TokenFindings;
import io.sandrift.server.admin.query.ZoneQuery;
import io.sandrift.server.admin.volumes.CopyRaiser;
import io.sandrift.server.disks.DiskFindings;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.ChecksumFindings;
import io.sandrift.server.monitoring.alert.FaultFindings;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.alert.HostFindings;
import io.sandrift.server.monitoring.alert.LoadFindings;
import io.sandrift.server.monitoring.alert.VolumeFindings;
import io.sandrift.server.net.path.PathWatch;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.schedule.LimitForecast;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the health checks of this server and the cluster, and collects the problems that they find,
 * which become alerts. Called on the thread {@code history}.
 */
final class NodeFindings {

  /** How long the alert about a restored disk or catalog stays open. */
  private static final Duration RESTORE_ALERT_DURATION = Duration.ofHours(1);

  private final Clock clock;
  private final Instant startedAt;
  private final NodeMonitoring history;
  private final StorageStage storage;
  private final VolumeStage volumes;
  private final NodeStatus status;
  private final PathWatch paths;
  private final ZoneQuery zones;
  private final CopyRaiser copyRaiser;
  private final VolumeFindings volumeFindings;
  private final ChecksumFindings checksums = new ChecksumFindings();
  private final FaultFindings faults;
  private final Supplier<List<Finding>> ofBackupsAndMirrors;
  private final EnsembleMaintenance machine;
  private final Supplier<List<Finding>> ofBalancerAndAudit;
  private List<Finding> lastOfServer = List.of();

  NodeFindings(
      NodeMonitoring history,
      StorageStage storage,
      VolumeStage volumes,
      NodeQueries queries,
      Supplier<List<Finding>> ofBackupsAndMirrors,
      EnsembleMaintenance machine,
      Supplier<List<Finding>> ofBalancerAndAudit,
      Clock clock) {
    this.clock = clock;
    this.startedAt = clock.instant();
    this.history = history;
    this.storage = storage;
    this.volumes = volumes;
    this.status = queries.status();
    this.paths = queries.paths();
    this.zones = queries.zones();
    this.copyRaiser = queries.copyRaiser();
    this.volumeFindings =
        new VolumeFindings(
            queries.redundancies()::all,
            queries.redundancies()::maintenance,
            queries.redundancies()::isRemoved,
            queries.redundancies().rebuildAfter());
    this.faults = new FaultFindings(storage.self());
    this.ofBackupsAndMirrors = ofBackupsAndMirrors;
    this.machine = machine;
    this.ofBalancerAndAudit = ofBalancerAndAudit;
  }

  /** Makes the next run check the volumes again. May be called on any thread. */
  void volumesChanged() {
    volumeFindings.changed();
  }

  List<Finding> ofCatalog() {
    List<Finding> findings = new ArrayList<>();
    List<String> obstacles = volumes.data().guard().obstacles();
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
    Instant recently = clock.instant().minus(RESTORE_ALERT_DURATION);
    volumes
        .data()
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

  /** A bug in one of the checks must not hide its own alert, nor end the alerts that are open. */
  List<Finding> ofServer() {
    try {
      lastOfServer = checkServer();
    } catch (RuntimeException e) {
      if (!FaultHandler.reportIfBug("Checking the server for alerts", e)) {
        throw e;
      }
    }
    List<Finding> findings = new ArrayList<>(lastOfServer);
    faults.next(FaultHandler.kept(), System.nanoTime()).ifPresent(findings::add);
    history.starvation().finding().ifPresent(findings::add);
    return status.starved().withoutSymptoms(storage.self(), findings);
  }

  private List<Finding> checkServer() {
    ServerId self = storage.self();
    NodeDisks disks = volumes.data().disks();
    List<Finding> space =
        DiskFindings.outgrown(self, disks.service(), disks.open(), volumes.data().online().known());
    space.addAll(history.capacity().ownFindings());
    space.addAll(history.disks().check(DiskFindings.spaces(disks.service(), disks.open())));
    List<Finding> findings = new ArrayList<>(Finding.joined(space));
    findings.addAll(volumes.upkeep().compression().findings());
    Runtime heap = Runtime.getRuntime();
    double heapShare = (double) (heap.totalMemory() - heap.freeMemory()) / heap.maxMemory();
    SystemLoad all = volumes.data().load().get();
    Optional.ofNullable(all.find(self))
        .map(load -> LoadFindings.of(load, all, heapShare))
        .ifPresent(findings::addAll);
    findings.addAll(ofCatalog());
    findings.addAll(
        Finding.joined(
            paths.view().faultsAt(self).stream()
                .filter(words -> !status.starved().explainsLink(self, words))
                .map(words -> new Finding(AlertType.LINK_FAULTY, words))
                .toList()));
    List<Finding> ofDrives = new ArrayList<>(volumes.data().balance().findings(self));
    findings.addAll(ofBalancerAndAudit.get());
    HostFindings.neverFlushing(
            volumes.access().targets().hostsWithoutFlush(HostFindings.WITHOUT_FLUSH))
        .ifPresent(findings::add);
    machine.ownFinding().ifPresent(findings::add);
    machine.diskKeyFinding().ifPresent(findings::add);
    machine.restartFinding().ifPresent(findings::add);
    volumes.access().sso().finding().ifPresent(findings::add);
    volumes
        .upkeep()
        .clock()
        .trouble()
        .map(words -> words + "; nothing expires by a clock in doubt. Check the time service (NTP)")
        .ifPresent(words -> findings.add(new Finding(AlertType.CLOCK_WRONG, words)));
    findings.addAll(
        DiskFindings.of(
            disks.service(), disks.open(), clock.instant().minus(RESTORE_ALERT_DURATION)));
    volumes
        .upkeep()
        .comparer()
        .report()
        .problem()
        .ifPresent(
            problem ->
                findings.add(
                    new Finding(AlertType.COPIES_DIFFERED, "server " + self + " " + problem)));
    checksums
        .next(DiskFindings.corruptBlocks(self, disks.service(), disks.open()), System.nanoTime())
        .ifPresent(findings::add);
    status
        .damage()
        .ifPresent(
            damage ->
                findings.add(
                    new Finding(AlertType.BLOCKS_DAMAGED, "server " + self + " " + damage)));
    if (storage.store().health().hasFailed()) {
      ofDrives.add(
          new Finding(
              AlertType.DISK_FAILED,
              "the disk of server " + self + " has failed; check it, then restart"));
    } else if (storage.store().health().isHung()) {
      ofDrives.add(
          new Finding(
              AlertType.DISK_HUNG, "the disk of server " + self + " doesn't answer; check it"));
    }
    ofDrives.forEach(each -> findings.add(DiskFindings.withDrives(each, disks.service())));
    return LoadFindings.withoutExplainedStall(findings, !disks.open().takingCopies().isEmpty());
  }

  List<Finding> ofCluster() {
    List<Finding> findings =
        new ArrayList<>(volumeFindings.next(System.nanoTime(), history.alerts().open()));
    LoadFindings.ofCluster(volumes.data().load().get()).ifPresent(findings::add);
    history.capacity().overcommit(0).ifPresent(findings::add);
    history.writable().shortage().ifPresent(findings::add);
    findings.addAll(ofBackupsAndMirrors.get());
    findings.addAll(machine.clusterFindings());
    machine.oldDiskKeyFinding().ifPresent(findings::add);
    findings.addAll(copyRaiser.findings());
    zones.finding().ifPresent(findings::add);
    Instant now = clock.instant();
    findings.addAll(TokenFindings.of(volumes.access().users().list(), now));
    // The schedules of a mirror's standby are paused, and so never overdue.
    Function<VolumeId, Optional<Volume>> unpaused =
        id ->
            volumes
                .catalogCache()
                .volume(id)
                .filter(any -> !volumes.access().imports().isMirrorStandby(id));
    VolumeFindings.ofSchedules(volumes.upkeep().schedules().failing(now, unpaused))
        .ifPresent(findings::add);
    VolumeFindings.ofLimits(nearLimits()).ifPresent(findings::add);
    return findings;
  }

  private List<LimitForecast.Warning> nearLimits() {
    LimitForecast forecast = volumes.limitForecast();
    return Stream.concat(
            forecast.ofRecoveryPoints(volumes.catalogCache().lineages()).stream(),
            forecast.of(volumes.upkeep().schedules().known(), LimitForecast.ALERT_HORIZON).stream())
        .toList();
  }
}
