package io.sandrift.deploy.machine;

import io.sandrift.deploy.disks.DiskOptions;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.member.JoinToken;
import io.sandrift.server.node.member.Secrets;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputFormat;
import io.sandrift.volume.cli.OutputOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code sandrift cluster token}: creates a token with which one machine can join the cluster. */
@Command(
    name = "token",
    description = {
      "Print a token with which one machine can join this cluster.",
      "",
      "Whoever uses it gets the cluster's keys, so keep it secret. Needs root."
    },
    exitCodeList = {
      "1:ZooKeeper doesn't answer",
      "4:this machine is in no cluster",
      "6:this user may not do it"
    },
    footer = {
      "  sandrift cluster token",
      "  sandrift cluster token | ssh root@192.0.2.12 sandrift cluster join"
    })
final class TokenCommand implements Runnable {

  private static final int MAX_ADDRESSES = 3;
  private static final Duration LONGEST = Duration.ofDays(7);

  @Option(
      names = "--valid-for",
      paramLabel = "TIME",
      defaultValue = "1h",
      converter = TimeConverter.class,
      description = "How long it can be used, up to 7d (default ${DEFAULT-VALUE}).")
  private Duration validity = Duration.ZERO;

  @Mixin private MachineOptions options;
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  TokenCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    if (validity.compareTo(Duration.ofSeconds(1)) < 0 || validity.compareTo(LONGEST) > 0) {
      throw new CommandFailure(ExitCode.USAGE, "--valid-for must be 1s to 7d");
    }
    LocalMachine.run(options, spec, this::print);
  }

  private void print(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException {
    MachineState state = local.requireMember();
    String secret = Secrets.random(JoinToken.SECRET_BYTES);
    try (CuratorFramework client = local.connect(state)) {
      RosterZnodes znodes = new RosterZnodes(client);
      EnsembleState ensemble = LocalMachine.require(znodes);
      Instant now = Instant.now();
      Instant end = now.plus(validity).truncatedTo(ChronoUnit.SECONDS);
      znodes.update(roster -> roster.invite(JoinToken.hash(secret), end, now));
      List<String> addresses =
          ensemble.roster().machines().stream()
              .sorted(Comparator.comparing(each -> !ensemble.runs(each)))
              .limit(MAX_ADDRESSES)
              .map(Machine::address)
              .toList();
      String token = new JoinToken(addresses, local.keys.fingerprint(), secret).text();
      String command =
          "sandrift cluster join"
              + DiskOptions.suggested(local)
              + (state.machine().zone().isEmpty() ? "" : " --zone ZONE");
      PrintWriter out = spec.commandLine().getOut();
      if (output.format() == OutputFormat.table) {
        out.println(token);
        out.flush();
        local.tell(
            "Valid for one machine, until "
                + end
                + ". There, run this, and paste the token when it asks: "
                + command);
      } else {
        output.format().stream(
            out,
            Json.MAPPER
                .createObjectNode()
                .put("token", token)
                .put("end", end.toString())
                .put("command", command));
      }
    }
  }
}
