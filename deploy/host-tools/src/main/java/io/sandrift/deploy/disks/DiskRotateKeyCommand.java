package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.DiskKeyChange;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.member.DiskKeyExposure;
import io.sandrift.server.node.member.DiskKeyRotation;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.server.node.member.KeyRotation;
import io.sandrift.server.node.member.RevokedMachines;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.api.disks.DiskKeyView;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.cli.disk.ServerDisks;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift disk rotate-key}: replaces the key of the cluster's encrypted disks, one machine
 * at a time.
 */
@Command(
    name = "rotate-key",
    description = {
      "Change the key of the cluster's encrypted disks, while hosts keep working.",
      "",
      "The first run makes the new key, and stops until you have saved it with 'sandrift disk key'. Then run it on each server's machine, where it changes that machine's disks. The last run retires the old key.",
      "After a theft, first run 'sandrift server remove' and 'sandrift cluster rotate-keys'. The data aren't encrypted again. Needs root. Can be repeated after an interruption."
    },
    exitCodeList = {
      "1:a disk of this machine may still accept the old key, or ZooKeeper doesn't answer",
      "3:no disk is encrypted",
      "4:the new key must be saved first, no key may be made now, or the key needs --new",
      "6:this user may not do it"
    },
    footer = {"  sandrift disk rotate-key", "  sandrift disk rotate-key --new"})
final class DiskRotateKeyCommand implements Runnable {

  @Option(
      names = "--new",
      description =
          "Make another key, although the key was changed before. Give this once, on one machine.")
  private boolean wantsNewKey;

  @Option(
      names = "--keep-authority",
      description =
          "Make or use the new key although a machine has left. Give this only if that machine's system disk is safe, since whoever has it may know the new key.")
  private boolean keepsAuthority;

  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private MachineOptions options;

  DiskRotateKeyCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalDisks.requireRoot();
    LocalMachine.run(options, spec, this::rotate);
  }

  private void rotate(LocalMachine local) throws IOException, SetupException, SettingsException {
    MachineState state = local.requireMember();
    if (state.machine().witness()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "a witness has no disks, and gets the new key by itself; run this on each server's machine");
    }
    LocalDisks disks = new LocalDisks(local);
    ServerDisks server = new ServerDisks(local.adminClient(state), state.machine().name());
    try (CuratorFramework client = local.connect(state)) {
      DiskKeys known = DiskKeys.shareStored(client, local.directory);
      if (known.keys().isEmpty()) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "this cluster has no disk key; 'sandrift disk add --encrypt' makes one");
      }
      EnsembleState ensemble = LocalMachine.require(new RosterZnodes(client));
      DiskKeyRotation earlier = wantsNewKey ? null : known.rotation();
      if (earlier == null) {
        requireReady(client, ensemble, server);
        DiskKeyRotation begun = known.beginRotation(client, Instant.now()).rotation();
        DiskKeyExposure.note(client, Objects.requireNonNull(begun), ensemble.roster());
        local.tell("Made a new disk key.");
      } else {
        requireSecret(client, ensemble, earlier);
        local.tell("Continuing with the key of %s.".formatted(earlier.startedAt()));
      }
      // The lock keeps other runs here from reporting, so no later rotation can retire the key
      // that this run is giving the disks.
      try (Closeable alone = disks.files.lock()) {
        changeDisks(disks, server, client);
      }
    }
  }

  private void requireSecret(
      CuratorFramework client, EnsembleState ensemble, DiskKeyRotation rotation) {
    if (keepsAuthority) {
      DiskKeyExposure.note(client, rotation, ensemble.roster());
      return;
    }
    boolean isExposed = DiskKeyExposure.isPossible(client, rotation, ensemble.roster());
    Optional<String> obstacle = new KeyReuseCheck(ensemble, rotation, isExposed).obstacle();
    if (obstacle.isPresent()) {
      throw new CommandFailure(ExitCode.CONFLICT, "no disk was changed: " + obstacle.get());
    }
  }

  private void requireReady(CuratorFramework client, EnsembleState ensemble, ServerDisks server) {
    boolean trustsFormer =
        !keepsAuthority && !RevokedMachines.includeAllFormer(client, ensemble.roster());
    Optional<String> obstacle =
        new KeyRotationCheck(
                ensemble, KeyRotation.table(client).read(KeyRotation.KEY).isPresent(), trustsFormer)
            .obstacle();
    if (obstacle.isPresent()) {
      throw new CommandFailure(ExitCode.CONFLICT, "no key was made: " + obstacle.get());
    }
  }

  private void changeDisks(LocalDisks disks, ServerDisks server, CuratorFramework client)
      throws IOException, SetupException {
    DiskKeys keys = disks.awaitStored(client);
    LocalDisks.requireSaved(keys);
    String newKey = keys.keys().get(0);
    LocalKeyRotation.Result result =
        new LocalKeyRotation(
                new DiskKeyChange(disks.tools, disks.files),
                line -> disks.machine.tell(ControlCharacters.escapeLine(line)))
            .run(disks.keys(keys.keys()), server.list().values());
    List<String> servers = status(server).servers().stream().map(DiskKeyView.Server::name).toList();
    if (!servers.contains(server.server())) {
      // An incomplete list would retire the old key too early.
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "server %s is leaving the cluster, or doesn't know of the new key yet; see 'sandrift disk key-status', then repeat without --new"
              .formatted(server.server()));
    }
    DiskKeyRotation before = keys.rotation();
    DiskKeyRotation rotation =
        DiskKeys.report(
                client, newKey, server.server(), result.failures().keySet(), servers, Instant.now())
            .rotation();
    result
        .failures()
        .forEach(
            (disk, why) ->
                disks.machine.tell(
                    ControlCharacters.escapeLine(
                        "Disk %s may still accept the old key: %s.".formatted(disk, why))));
    if (!result.failures().isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "the key of %s isn't changed yet; fix the cause above, then repeat without --new"
              .formatted(Words.listed(result.failures().keySet())));
    }
    if (rotation == null || !rotation.leadsTo(newKey)) {
      throw new CommandFailure(
          ExitCode.CONFLICT, "another key was made meanwhile; repeat without --new");
    }
    if (before != null
        && before.finishedAt() != null
        && before.waitingAmong(List.of(server.server())).isEmpty()) {
      // Success could be taken for a new key.
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "no key was made: the change of %s is finished, and this machine's disks have that key; to change it again, add --new"
              .formatted(rotation.startedAt()));
    }
    print(result, rotation, rotation.waitingAmong(servers));
  }

  private void print(
      LocalKeyRotation.Result result, DiskKeyRotation rotation, List<String> waiting) {
    LocalMachine.print(
        spec,
        output.format(),
        waiting.isEmpty()
            ? "Done: all disks have the key of %s, and the old key is retired."
                .formatted(rotation.startedAt())
            : "This machine is done. Now run 'sandrift disk rotate-key' on %s."
                .formatted(Words.listed(waiting)),
        Map.of(
            "rotatedDisks",
            result.rotated(),
            "waitingServers",
            waiting,
            "finished",
            waiting.isEmpty()));
  }

  private static DiskKeyView status(ServerDisks server) {
    try {
      return server.client().get(DiskKeyView.PATH, DiskKeyView.class).value();
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.NOT_FOUND) {
        throw e;
      }
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this machine's server still runs a release that can't change the disk key; run 'sandrift server restart', then repeat",
          e);
    }
  }
}
