package io.sandrift.deploy.machine;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterException;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.ensemble.roster.Seat;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.member.AddressMoves;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;

/** Takes this machine from one set of addresses to another. The state is saved last. */
record AddressChange(
    LocalMachine local, MachineState before, MachineState wanted, AddressMoves moves) {
  /** Several times the session of a member that has stopped. */
  private static final Duration GONE_LIMIT = Duration.ofSeconds(45);

  /**
   * @param isToldEverywhere whether the administrator gives each machine the moves, so that no
   *     majority is needed
   */
  void run(boolean isToldEverywhere)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    check();
    boolean hasMoves = !moves.addresses().isEmpty();
    if (hasMoves && !isToldEverywhere && local.directory.seats().size() > 1) {
      stopAndTellOthers();
    }
    MachineState next = wanted;
    if (hasMoves || !next.equals(before)) {
      local.stop();
      if (!next.names().equals(before.names())) {
        next = LocalNames.addTo(next);
      }
      try (Closeable noServer = new EmbeddedData(Path.of(next.dataDir())).lock()) {
        PlaceOptions.requireFreePorts(next.machine());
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
          "Restart the other servers one by one; until then they keep the old shared addresses.");
    }
  }

  private void check() throws IOException, SettingsException {
    List<String> known = local.directory.seats().stream().map(Seat::address).toList();
    requireOwn(wanted.machine().address(), "--address or --moved");
    wanted.hostAddresses().forEach(each -> requireOwn(each, "--host-address"));
    requireOwn(wanted.adminAddress(), "--admin-address");
    GroupOptions.requireUnused(wanted, known.stream().map(moves::after).toList());
    requireEffect(ServerSettings.PEER_ADDRESS, state -> state.machine().address());
    requireEffect(ServerSettings.PORTALS, state -> state.networks().hosts());
    requireEffect(ServerSettings.ADMIN_ADDRESS, state -> state.networks().admin());
    requireEffect(ServerSettings.PORTALS_GROUP, state -> state.cluster().groupPortal());
    requireEffect(ServerSettings.ADMIN_GROUP, state -> state.cluster().groupAdmin());
    NodeSettings settings = local.options.settings(wanted);
    try {
      moves.check(known);
      if (!wanted.machine().witness()) {
        Node.checkSharedAddresses(settings);
      }
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.CONFLICT, String.valueOf(e.getMessage()), e);
    } catch (SetupException e) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          e.getMessage() + ". --group-portal and --group-admin change these addresses",
          e);
    }
  }

  private static void requireOwn(String address, String option) {
    if (!PlaceOptions.isOwn(address)) {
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

  /** Changes the roster, which the leader then makes ZooKeeper's configuration. */
  private void stopAndTellOthers() throws IOException, SetupException {
    Machine self = before.machine();
    local.tell("Telling the other machines.");
    try (CuratorFramework client = local.client(before)) {
      RosterZnodes znodes = new RosterZnodes(client);
      boolean isOnlyVoter =
          local.directory.seats().stream()
              .noneMatch(seat -> seat.voter() && seat.number() != self.number());
      if (isOnlyVoter || !LocalMachine.connects(client) || isNeeded(LocalMachine.require(znodes))) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "without this machine, no majority of the voters answers. Start the others, or run this on every machine, with all addresses that have changed: sandrift cluster address --moved %s=%s"
                .formatted(self.address(), wanted.machine().address()));
      }
      local.stop();
      awaitGone(znodes);
      znodes.update(moves::applyTo);
    }
  }

  private boolean isNeeded(EnsembleState ensemble) {
    return ensemble.votes(before.machine())
        && ensemble.runs(before.machine())
        && ensemble.spareVoters() == 0;
  }

  /** A clone must not take the place of its original. */
  private void awaitGone(RosterZnodes znodes) {
    long end = System.nanoTime() + GONE_LIMIT.toNanos();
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
            "machine %s still runs at %s; if this is a clone of it, run 'sandrift cluster reset' here, then join"
                .formatted(before.machine().name(), before.machine().address()));
      }
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
  }
}
