package io.sandrift.server.node;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.Drain;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.text.Words;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A storage server's periodic maintenance of the ZooKeeper ensemble that Sandrift manages, on the
 * thread {@code machine}. It moves the server's session back to the local ZooKeeper member after an
 * outage, takes the machines of removed servers out of the roster (the list of the cluster's
 * machines), and reports problems for alerts. With any other ZooKeeper, it checks only the server's
 * certificates and whether a restart is needed.
 */
final class EnsembleMaintenance implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(EnsembleMaintenance.class);
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * The delay before a removed server leaves. It lets {@code server remove} finish, which may be
   * talking to this very server.
   */
  private static final Duration LEAVE_AFTER = Duration.ofSeconds(15);

  private final StorageStage storage;
  private final ClusterStage cluster;
  private final Distribution distribution;
  private final RedundancyQuery redundancies;
  private final DiskKeyStatus diskKey;
  private final ClusterDirectory directory;
  private final Optional<MachineState> machine;
  private final CertificateWatch certificates;
  private final RestartWatch restarts = RestartWatch.PROCESS;
  private final RosterZnodes znodes;
  private final Clock clock;
  private final Worker thread;
  private final Map<Integer, Long> leavingSinceNanos = new HashMap<>();

  private long memberSeenMillis;

  EnsembleMaintenance(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      Distribution distribution,
      RedundancyQuery redundancies,
      DiskKeyStatus diskKey,
      Clock clock)
      throws SetupException {
    this.thread = new Worker("machine");
    this.storage = storage;
    this.cluster = cluster;
    this.distribution = distribution;
    this.redundancies = redundancies;
    this.diskKey = diskKey;
    this.directory = ClusterDirectory.of(settings);
    this.machine = MachineSettings.of(settings);
    this.certificates = new CertificateWatch(settings, storage.self(), machine, clock);
    this.znodes = new RosterZnodes(storage.zookeeper());
    this.clock = clock;
  }

  void start(Measurements measurements) {
    certificates.registerMetrics(measurements);
    if (machine.isPresent()) {
      thread.every(PAUSE, this::runOnce);
    }
  }

  /** Blocks. */
  Optional<Finding> ownFinding() {
    return certificates.finding();
  }

  /** Blocks. */
  Optional<Finding> restartFinding() {
    return restarts.finding(storage.self(), machine.isPresent() && haveSharedAddressesChanged());
  }

  /** Blocks. */
  Optional<Finding> diskKeyFinding() {
    return machine
        .flatMap(own -> DiskKeys.risk(directory))
        .map(risk -> new Finding(AlertType.DISK_KEY_UNSAVED, risk));
  }

  /** Blocks on ZooKeeper. */
  Optional<Finding> oldDiskKeyFinding() {
    return machine.flatMap(own -> diskKey.finding());
  }

  private boolean haveSharedAddressesChanged() {
    try {
      return !directory
          .state()
          .map(MachineState::cluster)
          .equals(machine.map(MachineState::cluster));
    } catch (SetupException e) {
      return false;
    }
  }

  /** Blocks on ZooKeeper. */
  List<Finding> clusterFindings() {
    Set<ServerId> inMaintenance = distribution.maintenance().ends().keySet();
    return machine
        .flatMap(
            own ->
                znodes
                    .read()
                    .map(state -> findings(state, own.cluster(), inMaintenance, clock.instant())))
        .orElse(List.of());
  }

  static List<Finding> findings(
      EnsembleState state, MachineState.Cluster cluster, Set<ServerId> inMaintenance, Instant now) {
    List<Finding> findings = new ArrayList<>();
    state
        .problem(inMaintenance.stream().map(ServerId::value).collect(Collectors.toSet()))
        .ifPresent(words -> findings.add(new Finding(AlertType.ZOOKEEPER_MEMBER_DOWN, words)));
    long soonMillis = now.plus(CertificateWatch.warningFor(cluster)).toEpochMilli();
    List<String> witnesses =
        state.roster().machines().stream()
            .filter(Machine::witness)
            .filter(
                each -> {
                  MemberStatus presence = state.running().get(each.number());
                  return presence != null && presence.certificateEndMillis() < soonMillis;
                })
            .map(Machine::name)
            .toList();
    if (!witnesses.isEmpty()) {
      findings.add(
          new Finding(
              AlertType.CERTIFICATE_EXPIRING,
              "the certificate of witness %s isn't renewed; the log of sandrift-zookeeper there says why"
                  .formatted(Words.listed(witnesses))));
    }
    return findings;
  }

  private void runOnce() {
    if (!storage.zookeeper().getZookeeperClient().isConnected()) {
      // A heartbeat from before the local member stopped must not make this server reconnect to it.
      memberSeenMillis = directory.membersFile().toFile().lastModified();
      leavingSinceNanos.clear();
      return;
    }
    try {
      returnToLocalMember();
      if (Membership.isFirst(storage.self(), cluster.servers())) {
        znodes.read().ifPresent(this::followRemovals);
      } else {
        leavingSinceNanos.clear();
      }
    } catch (Exception e) {
      FaultHandler.reportIfBug("Checking the ZooKeeper ensemble", e);
      LOG.debug("Checking the ensemble failed, and will be retried", e);
    }
  }

  private void returnToLocalMember() throws Exception {
    long seen = directory.membersFile().toFile().lastModified();
    if (seen != memberSeenMillis) {
      memberSeenMillis = seen;
      storage
          .zookeeper()
          .getZookeeperClient()
          .getZooKeeper()
          .updateServerList(storage.ensemble().connectString());
    }
  }

  private void followRemovals(EnsembleState state) {
    long now = System.nanoTime();
    for (Machine each : state.roster().machines()) {
      ServerId server = new ServerId(each.name());
      boolean hasServer =
          !each.witness()
              && (!each.leaving()
                  || Znodes.find(storage.zookeeper(), DeletionMarks.SERVERS + "/" + server)
                      .isPresent());
      boolean isLeaving = hasServer ? isRemovedAndEmpty(server) : each.leaving();
      if (isLeaving != each.leaving()) {
        znodes.update(roster -> roster.withLeaving(each.number(), isLeaving));
      }
      if (!isLeaving || state.votes(each)) {
        leavingSinceNanos.remove(each.number());
      } else if (now - leavingSinceNanos.computeIfAbsent(each.number(), first -> now)
          > LEAVE_AFTER.toNanos()) {
        znodes.update(roster -> roster.withoutLeaver(each.number()));
        LOG.info("Machine {} has left the cluster", each.name());
      }
    }
  }

  private boolean isRemovedAndEmpty(ServerId server) {
    Drain drain = distribution.draining().get(server);
    if (drain == null || !drain.isRemoval()) {
      return false;
    }
    redundancies.catchUp();
    return redundancies.replicasAt(server) == 0
        && (drain.emptied() != null || !cluster.servers().contains(server));
  }

  @Override
  public void close() {
    thread.close();
  }
}
