package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.CatchUp;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.ensemble.roster.VoterPlan;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.BootClock;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.recovery.CatalogWitness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The maintenance that a ZooKeeper member's process runs every second. It announces that the member
 * is alive, saves the member list, synchronises the machine's files and keys, and applies a key
 * rotation. On the leader, it also reconfigures the ensemble to match the roster (the list of the
 * cluster's machines), and notifies disconnected members. Confined to one thread.
 */
final class MemberMaintenance {

  private static final Logger LOG = LoggerFactory.getLogger(MemberMaintenance.class);
  private static final Duration TOUCH_PAUSE = Duration.ofSeconds(5);

  private final ClusterDirectory directory;
  private final ClusterEndpointsSync site;
  private final MachineKeys keys;
  private final CuratorFramework zookeeper;
  private final RosterZnodes znodes;
  private final ZnodeTable<KeyRotation> rotations;
  private final AbsentMemberNotifier absent;
  private final Duration replaceAfter;
  private final CatalogWitness witness;

  /** When this member first noticed that each absent voter was down. */
  private final Map<Integer, Long> awaySinceNanos = new HashMap<>();

  private long touchedNanos;
  private String keyStep = "";

  /**
   * @param zookeeper a client of this member alone
   * @param replaceAfter how long a voter may be away before an observer replaces it
   */
  MemberMaintenance(
      ClusterDirectory directory,
      ClusterEndpointsSync site,
      MachineKeys keys,
      CuratorFramework zookeeper,
      AbsentMemberNotifier absent,
      Duration replaceAfter) {
    this.touchedNanos = System.nanoTime();
    this.directory = directory;
    this.site = site;
    this.keys = keys;
    this.zookeeper = zookeeper;
    this.znodes = new RosterZnodes(zookeeper);
    this.rotations = KeyRotation.table(zookeeper);
    this.absent = absent;
    this.witness =
        new CatalogWitness(
            zookeeper, new ServerId(site.state().machine().name()), BootClock.SYSTEM);
    this.replaceAfter = replaceAfter;
  }

  /** Returns false if the machine has been removed. */
  boolean run(boolean isLeader, Map<Integer, CatchUp> catchingUp)
      throws IOException, GeneralSecurityException {
    MachineState state = site.state();
    Machine self = state.machine();
    AddressMoves.deliver(directory, znodes);
    Optional<EnsembleState> found = znodes.read();
    if (found.isEmpty()
        && state.stage() == MachineState.Stage.FOUNDING
        && directory.seats().size() == 1) {
      znodes.createRoster(self);
      found = znodes.read();
    }
    EnsembleState ensemble =
        found.orElseThrow(() -> new IOException("ZooKeeper has no list of the machines"));
    if (ensemble.roster().hasRemoved(self.number()) && !ensemble.votes(self)) {
      return false;
    }
    if (isLeader && ensemble.runs(self)) {
      absent.notifyAbsent(ensemble);
      reconfigure(ensemble);
    }
    followRotation();
    if (keyStep.isEmpty()) {
      site.follow(ensemble.roster());
    }
    znodes.announce(
        self.number(),
        new MemberStatus(
            isLeader, keys.certificateEnd().toEpochMilli(), keyStep, catchingUp, true));
    save(ensemble.witnessesFirst());
    DiskKeys.synchronize(zookeeper, directory, self.number());
    if (self.witness()) {
      witness.poll(ensemble.votes(self) && ensemble.spareVoters() == 0);
    }
    return true;
  }

  private void reconfigure(EnsembleState ensemble) {
    long now = System.nanoTime();
    Set<Integer> away = new HashSet<>(ensemble.voters());
    away.removeAll(ensemble.running().keySet());
    awaySinceNanos.keySet().retainAll(away);
    away.removeIf(
        number ->
            now - awaySinceNanos.computeIfAbsent(number, first -> now) < replaceAfter.toNanos());
    VoterPlan.next(ensemble, away)
        .filter(seats -> znodes.reconfigure(seats, ensemble.version()))
        .ifPresent(
            seats ->
                LOG.info(
                    "The members are now {}", seats.stream().map(QuorumMember::line).toList()));
  }

  /** Forgets who was away, since this member can't see the others now. */
  void pause() {
    awaySinceNanos.clear();
  }

  private void followRotation() throws IOException, GeneralSecurityException {
    Optional<KeyRotation> rotation = rotations.read(KeyRotation.KEY);
    String wanted = rotation.map(KeyRotation::progressMarker).orElse("");
    if (rotation.isPresent() && !wanted.equals(keyStep)) {
      rotation.get().apply(directory, keys, site.state());
      site.forgetAuthority();
      // ZooKeeper checks clients once more here, with the authorities that it read at its start.
      ProviderRegistry.addOrUpdateProvider(ProviderRegistry.AUTHPROVIDER_PROPERTY_PREFIX + "x509");
      LOG.info("Step {} of the key rotation is done here", rotation.get().step());
    }
    keyStep = wanted;
  }

  private void save(List<QuorumMember> seats) throws IOException {
    if (!seats.isEmpty() && !seats.equals(directory.seats())) {
      directory.saveMembers(seats);
    } else if (System.nanoTime() - touchedNanos > TOUCH_PAUSE.toNanos()) {
      // This tells a server that has turned to another member that it can come back.
      Files.setLastModifiedTime(directory.membersFile(), FileTime.from(Instant.now()));
      touchedNanos = System.nanoTime();
    }
  }
}
