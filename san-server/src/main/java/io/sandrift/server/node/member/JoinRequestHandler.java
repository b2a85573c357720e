package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.JoinRefusedException;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a new machine's request to join the cluster: validates its token and its data, adds it to
 * the roster (the list of the cluster's machines), and returns the cluster's keys. Safe for all
 * threads; blocks on ZooKeeper.
 */
final class JoinRequestHandler {

  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(JoinRequestHandler.class);

  /** Keeps a briefing within {@link JoinMessages#MAX_BYTES}. */
  private static final int MAX_IN_BRIEFING = 32;

  private final CuratorFramework zookeeper;
  private final RosterZnodes znodes;
  private final MachineState.Cluster cluster;
  private final String address;
  private final MachineKeys keys;
  private final InstantSource clock;

  JoinRequestHandler(
      CuratorFramework zookeeper, MachineState own, MachineKeys keys, InstantSource clock) {
    this.zookeeper = zookeeper;
    this.znodes = new RosterZnodes(zookeeper);
    this.cluster = own.cluster();
    this.address = own.machine().address();
    this.keys = keys;
    this.clock = clock;
  }

  JoinMessages.Answer answer(JoinMessages.Request request) {
    JoinMessages.Inquiry inquiry = request.inquiry();
    if (request.secret().isEmpty() && inquiry == null) {
      return new JoinMessages.Answer(JoinMessages.Outcome.BAD_TOKEN, "", null, clock.millis());
    }
    Machine joiner = request.machine();
    if (!zookeeper.getZookeeperClient().isConnected()) {
      return new JoinMessages.Answer(
          JoinMessages.Outcome.UNAVAILABLE, "its ZooKeeper member has no majority", null);
    }
    try {
      if (inquiry != null) {
        return new JoinMessages.Answer(
            JoinMessages.Outcome.ADMITTED, "", null, null, brief(joiner, inquiry));
      }
      JoinMessages.Welcome welcome = admit(request);
      LOG.info("Machine {} at {} joins", joiner.name(), joiner.address());
      return new JoinMessages.Answer(JoinMessages.Outcome.ADMITTED, "", welcome);
    } catch (JoinRefusedException e) {
      LOG.warn("Machine {} at {} is refused: {}", joiner.name(), joiner.address(), e.getMessage());
      return new JoinMessages.Answer(
          e.isTokenBad() ? JoinMessages.Outcome.BAD_TOKEN : JoinMessages.Outcome.CONFLICT,
          String.valueOf(e.getMessage()),
          null);
    } catch (Exception e) {
      FaultHandler.reportIfBug("Admitting a machine", e);
      LOG.warn("Machine {} can't be admitted now: {}", joiner.name(), e.toString());
      return new JoinMessages.Answer(
          JoinMessages.Outcome.UNAVAILABLE, "it can't admit machines now; its log says why", null);
    }
  }

  private EnsembleState requireInvited(String hash, Machine joiner) throws Exception {
    // The token may have been stored through another member a moment ago.
    QuorumSync.await(zookeeper.getZookeeperClient().getZooKeeper(), SYNC_TIMEOUT);
    EnsembleState state = znodes.read().orElseThrow();
    state.roster().requireInvited(hash, joiner, clock.instant());
    return state;
  }

  private JoinMessages.Briefing brief(Machine joiner, JoinMessages.Inquiry inquiry)
      throws Exception {
    EnsembleState state = requireInvited(JoinToken.hash(inquiry.secret()), joiner);
    ClusterEndpoints site =
        ClusterEndpoints.table(zookeeper).read(ClusterEndpoints.KEY).orElseThrow();
    return new JoinMessages.Briefing(
        address,
        site.cluster(),
        state.roster().machines().stream()
            .sorted(Comparator.comparing(each -> !each.name().equals(joiner.name())))
            .limit(MAX_IN_BRIEFING)
            .map(each -> new JoinMessages.KnownMachine(each, site.profileOf(each)))
            .toList(),
        inquiry.listens()
            ? MachinePorts.closedAt(joiner.address(), MachinePorts.BETWEEN_MACHINES)
            : List.of(),
        AwaitedDisks.read(zookeeper, state));
  }

  private JoinMessages.Welcome admit(JoinMessages.Request request) throws Exception {
    Machine joiner = request.machine();
    String hash = JoinToken.hash(request.secret());
    Instant now = clock.instant();
    EnsembleState state = requireInvited(hash, joiner);
    if (!request.clusterId().isEmpty() && !request.clusterId().equals(cluster.id())) {
      throw conflict(
          "this machine belongs to another cluster; remove it there, then run 'sandrift cluster reset' here");
    }
    if (KeyRotation.table(zookeeper).read(KeyRotation.KEY).isPresent()) {
      throw conflict("the keys are being replaced; finish 'sandrift cluster rotate-keys' first");
    }
    boolean isReturning = checkData(request);
    MachineKeys.Shared shared = keys.shared();
    Roster roster =
        znodes
            .update(
                before -> before.admit(hash, joiner, isReturning, state.running().keySet(), now))
            .orElseThrow();
    endRemoval(joiner.name());
    return new JoinMessages.Welcome(
        roster.named(joiner.name()).orElseThrow(), cluster, shared, state.seats());
  }

  /**
   * Returns whether the joiner is a known server that has its data, or is allowed to replace them.
   */
  private boolean checkData(JoinMessages.Request request) throws IOException {
    String name = request.machine().name();
    Optional<String> known =
        Znodes.find(zookeeper, DeletionMarks.SERVERS + "/" + name)
            .map(znode -> new String(znode.getData(), StandardCharsets.US_ASCII));
    boolean isReturning =
        known.isPresent() && List.of(request.dataId(), request.replaces()).contains(known.get());
    // A witness would end the removal, and the cluster would wait for that server again.
    if (known.isPresent()
        && (request.machine().witness() || (!isReturning && request.dataId().isEmpty()))
        && isRemoved(name)) {
      throw conflict(
          "server %s was removed, and its name stays tied to its old disks; choose another with --name"
              .formatted(name));
    }
    if (isReturning) {
      return true;
    }
    // Until a new ensemble is recovered, it knows no server. Their starts compare the data then.
    boolean hasCatalog = !ClusterIdentity.read(zookeeper).equals(ClusterIdentity.NONE);
    if (hasCatalog && !request.dataId().isEmpty()) {
      throw conflict(
          "this machine holds the data of server %s of another cluster; to keep them, run 'sandrift cluster init' here, or else 'sandrift cluster reset'"
              .formatted(name));
    }
    if (known.isPresent()) {
      throw conflict(
          "the cluster knows a server %s, whose data aren't here; mount its disks, as 'sandrift disk mount' does, or choose another --name. If they are lost for good, set store.replaces=%s"
              .formatted(name, known.get()));
    }
    return false;
  }

  /** A server that is still marked as removed would leave again at once. */
  private void endRemoval(String name) throws Exception {
    if (isRemoved(name)) {
      zookeeper.delete().quietly().forPath(ZnodeTree.DRAINING.path() + "/" + name);
    }
  }

  private boolean isRemoved(String name) throws IOException {
    Optional<ChildData> drain = Znodes.find(zookeeper, ZnodeTree.DRAINING.path() + "/" + name);
    return drain.isPresent()
        && Json.MAPPER.readTree(drain.get().getData()).path("removal").asBoolean();
  }

  private static JoinRefusedException conflict(String reason) {
    return new JoinRefusedException(false, reason);
  }
}
