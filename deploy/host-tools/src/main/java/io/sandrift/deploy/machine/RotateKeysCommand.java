package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.iscsi.access.PassSalt;
import io.sandrift.server.node.member.ClusterEndpoints;
import io.sandrift.server.node.member.KeyRotation;
import io.sandrift.server.node.member.RevokedMachines;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift cluster rotate-keys}: replaces the cluster's certificate authority and all
 * certificates, without a restart.
 */
@Command(
    name = "rotate-keys",
    description = {
      "Replace the cluster's authority and all certificates, without a restart. Join tokens become invalid, and so do the passes of running exports and imports.",
      "",
      "Use it after a machine was stolen. First cut that one off the network, and remove it. All other machines must run. Browsers and other clients of the admin API then need the new authority.pem. Needs root. Can be repeated after an interruption."
    },
    exitCodeList = {
      "1:ZooKeeper doesn't answer",
      "4:a machine is down, or this one is in no cluster",
      "6:this user may not do it"
    },
    footer = "  sandrift cluster rotate-keys")
final class RotateKeysCommand implements Runnable {

  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Mixin private MachineOptions options;
  @Spec private CommandSpec spec = CommandSpec.create();

  RotateKeysCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(options, spec, this::rotate);
  }

  private void rotate(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException {
    try (CuratorFramework client = local.connect(local.requireMember())) {
      RosterZnodes znodes = new RosterZnodes(client);
      ZnodeTable<KeyRotation> table = KeyRotation.table(client);
      if (table.read(KeyRotation.KEY).isEmpty()) {
        EnsembleState ensemble = LocalMachine.require(znodes);
        requireAllRunning(ensemble);
        String old = Files.readString(local.directory.trusted());
        ClusterEndpoints site =
            ClusterEndpoints.table(client)
                .read(ClusterEndpoints.KEY)
                .orElse(ClusterEndpoints.of(local.directory, local.requireMember()));
        Set<String> names = site.allNames(LocalMachine.require(znodes).roster());
        KeyRotation first =
            new KeyRotation(KeyRotation.Step.TRUST, old, local.keys.newAuthority(names));
        znodes.update(Roster::withoutInvitations);
        if (table.create(KeyRotation.KEY, first)) {
          RevokedMachines.note(client, ensemble.roster());
        }
      }
      for (Optional<KeyRotation> now = table.read(KeyRotation.KEY); now.isPresent(); ) {
        KeyRotation step = now.get();
        local.tell(
            switch (step.step()) {
              case TRUST -> "Trusting a new authority.";
              case REISSUE -> "Making new certificates.";
              case DISTRUST -> "Dropping the old authority.";
            });
        awaitAll(znodes, step);
        if (step.advanced().isEmpty()) {
          // Not earlier: until now, the old keys could read the new value.
          PassSalt.replace(client);
        }
        now =
            table.update(
                KeyRotation.KEY,
                found -> found.equals(Optional.of(step)) ? step.advanced() : found);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "Done. Give browsers and other clients of the admin API the new "
            + local.directory.trusted()
            + ".");
    out.flush();
  }

  private static void requireAllRunning(EnsembleState ensemble) {
    List<String> down =
        ensemble.roster().machines().stream()
            .filter(each -> !ensemble.runs(each) || each.leaving())
            .map(Machine::name)
            .toList();
    if (!down.isEmpty()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "all machines must run, and %s doesn't, or is leaving; start or remove it, and repeat once 'sandrift cluster members' shows that"
              .formatted(Words.listed(down)));
    }
  }

  private static void awaitAll(RosterZnodes znodes, KeyRotation step) {
    long end = System.nanoTime() + STEP_TIMEOUT.toNanos();
    while (true) {
      EnsembleState ensemble = LocalMachine.require(znodes);
      List<String> late =
          ensemble.roster().machines().stream()
              .filter(
                  each -> {
                    MemberStatus presence = ensemble.running().get(each.number());
                    return presence == null || !presence.keyStep().equals(step.progressMarker());
                  })
              .map(Machine::name)
              .toList();
      if (late.isEmpty()) {
        return;
      }
      if (System.nanoTime() - end > 0) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "the rotation waits for %s; start or remove that, then repeat. The cluster works meanwhile"
                .formatted(Words.listed(late)));
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}
