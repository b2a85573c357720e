package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.ensemble.roster.RosterException;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.member.AddressMoves;
import io.sandrift.server.node.member.ClusterEndpoints;
import io.sandrift.server.node.member.LocalNames;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;

/**
 * Changes this machine's IP addresses: checks the new ones, updates the ZooKeeper ensemble, and
 * restarts the local processes. The machine's state file is saved after the other files.
 */
record AddressChange(
    LocalMachine local, MachineState before, MachineState wanted, AddressMoves moves) {
  /** Several times the session timeout of a stopped ZooKeeper member. */
  private static final Duration GONE_TIMEOUT = Duration.ofSeconds(45);

  /**
   * @param isToldEverywhere whether the administrator gives each machine the moves, so that no
   *     majority is needed
   */
  void run(boolean isToldEverywhere)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    check();
    if (local.directory.seats().size() > 1) {
      consultOthers(isToldEverywhere);
    }
    MachineState next = wanted;
    if (hasMoves() || !next.equals(before)) {
      local.stop();
      if (!next.names().equals(before.names())) {
        next = LocalNames.addTo(next);
      }
      try (Closeable noServer = new EmbeddedZooKeeperData(Path.of(next.dataDir())).lock()) {
        Preflight.requireFreeMemberPorts(next.machine());
        moves.save(local.directory);
        local.keys.renewIfDue(next);
        local.directory.save(next);
      }
    }
    if (isToldEverywhere) {
      local.tell("Run this on every other machine now; it waits for most of them.");
    }
    local.startMember(next);
    if (!next.machine().witness()) {
      local.startServer(next);
    }
    if (!next.names().equals(before.names())
        || !before.cluster().names().containsAll(next.cluster().names())) {
      local.tellOfAuthority();
    }
    if (!next.cluster().equals(before.cluster()) && !isToldEverywhere) {
      local.tell(
          "Run 'sandrift server restart' on the other servers; until then they keep the old shared addresses.");
    }
  }

  private boolean hasMoves() {
    return !moves.addresses().isEmpty();
  }

  private void check() throws IOException, SettingsException {
    List<String> known = local.directory.seats().stream().map(QuorumMember::address).toList();
    requireOwn(wanted.machine().address(), "--address or --moved");
    wanted.hostAddresses().forEach(each -> requireOwn(each, "--host-address"));
    requireOwn(wanted.adminAddress(), "--admin-address");
    requireOwn(wanted.replicationAddress(), "--copy-address");
    GroupOptions.requireUnused(wanted, known.stream().map(moves::after).toList());
    requireEffect(ServerSettings.PEER_ADDRESS, MachineState::replicationAddress);
    requireEffect(ServerSettings.PORTALS, state -> state.networks().hosts());
    requireEffect(ServerSettings.ADMIN_ADDRESS, state -> state.networks().admin());
    requireEffect(ServerSettings.PORTALS_GROUP, state -> state.cluster().groupPortal());
    requireEffect(ServerSettings.ADMIN_GROUP, state -> state.cluster().groupAdmin());
    NodeSettings settings = local.options.settings(wanted);
    try {
      moves.check(known);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.CONFLICT, String.valueOf(e.getMessage()), e);
    }
    if (!wanted.machine().witness()) {
      GroupOptions.requireUsable(
          settings, !wanted.cluster().groupAdmin().equals(before.cluster().groupAdmin()));
    }
    if (!wanted.machine().equals(before.machine()) && !known.contains(wanted.machine().address())) {
      Preflight.requireFreeMemberPorts(wanted.machine());
    }
  }

  private static void requireOwn(String address, String option) {
    if (!MachineIdentityOptions.isOwn(address)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "this machine hasn't the address %s; give one that it has with %s"
              .formatted(address, option));
    }
  }

  private void requireEffect(Setting<?> setting, Function<MachineState, Object> part)
      throws IOException {
    if (!part.apply(before).equals(part.apply(wanted)) && local.options.reader().isGiven(setting)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "the setting " + setting.key() + " would override the new address; remove it first");
    }
  }

  /** Refuses what would harm a running ensemble, and tells it of this machine's new address. */
  private void consultOthers(boolean isToldEverywhere) throws IOException, SetupException {
    Machine self = wanted.machine();
    local.tell("Asking the other machines.");
    try (CuratorFramework client = local.client(before)) {
      if (!LocalMachine.connects(client)) {
        if (hasMoves() && !isToldEverywhere) {
          throw noMajority();
        }
        return;
      }
      RosterZnodes znodes = new RosterZnodes(client);
      EnsembleState ensemble = LocalMachine.require(znodes);
      Optional<ClusterEndpoints> site = ClusterEndpoints.table(client).read(ClusterEndpoints.KEY);
      if (site.isPresent() && !wanted.cluster().equals(before.cluster())) {
        GroupOptions.requireUnused(
            wanted,
            ensemble.roster().machines().stream()
                .filter(each -> each.number() != self.number())
                .flatMap(each -> site.get().profileOf(each).addresses())
                .map(moves::after)
                .toList());
      }
      // An interrupted change may have left another address in the roster alone.
      boolean isMove =
          hasMoves()
              || !ensemble
                  .roster()
                  .withAddress(self.number(), self.address())
                  .equals(ensemble.roster());
      if (isMove) {
        requireMovable(ensemble, moves, self);
      }
      if (isMove && !isToldEverywhere) {
        if (isNeeded(ensemble)) {
          throw noMajority();
        }
        local.stop();
        awaitGone(znodes);
        // The leader then makes the roster ZooKeeper's configuration.
        znodes.update(roster -> roster.withAddress(self.number(), self.address()));
      } else if (!isMove
          && !wanted.equals(before)
          && ensemble.voters().size() > 1
          && isNeeded(ensemble)) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "this change restarts ZooKeeper here, and the other voters have no majority without it; start those that 'sandrift cluster members' shows as down");
      }
    }
  }

  /** Refuses moves that the running machines wouldn't follow. */
  static void requireMovable(EnsembleState ensemble, AddressMoves moves, Machine self) {
    for (Machine other : ensemble.roster().machines()) {
      if (other.number() == self.number() || !ensemble.runs(other)) {
        continue;
      }

      if (moves.addresses().containsKey(other.address())) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "machine %s still runs at %s; change its address there first, or stop the cluster before --moved"
                .formatted(other.name(), other.address()));
      }
    }
  }

  private CommandFailure noMajority() {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "without this machine, no majority of the voters answers. Start the others, or run this on every machine, with all addresses that have changed: sandrift cluster address --moved %s=%s"
            .formatted(before.machine().address(), wanted.machine().address()));
  }

  private boolean isNeeded(EnsembleState ensemble) {
    return ensemble.votes(before.machine())
        && ensemble.runs(before.machine())
        && ensemble.spareVoters() == 0;
  }

  /**
   * Waits until ZooKeeper no longer shows this machine as running, so that a clone cannot take the
   * place of its original.
   */
  private void awaitGone(RosterZnodes znodes) {
    long end = System.nanoTime() + GONE_TIMEOUT.toNanos();
    while (true) {
      boolean isLate = System.nanoTime() - end > 0;
      try {
        if (!LocalMachine.require(znodes).runs(before.machine())) {
          return;
        }
      } catch (RosterException e) {
        // The others elect a leader, if this machine was it.
        if (isLate) {
          throw e;
        }
      }
      if (isLate) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "machine %s still runs at %s; if this is a clone of it, run 'sandrift cluster reset --force' here, then join"
                .formatted(before.machine().name(), before.machine().address()));
      }
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
  }
}
