package io.sandrift.deploy.machine;

import io.sandrift.deploy.disks.DiskOptions;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.Roster.Invitation;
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
import io.sandrift.volume.cli.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift cluster token}: creates, lists and revokes the tokens with which machines join.
 */
@Command(
    name = "token",
    description = {
      "Print a token with which one machine can join this cluster, or list or revoke unused ones.",
      "",
      "Whoever uses it gets the cluster's keys, so keep it secret. Needs root."
    },
    exitCodeList = {
      "1:ZooKeeper doesn't answer",
      "3:there is no such token",
      "4:the token was used already, or this machine is in no cluster",
      "6:this user may not do it"
    },
    footer = {
      "  sandrift cluster token",
      "  sandrift cluster token | ssh root@192.0.2.12 sandrift cluster join",
      "  sandrift cluster token --list",
      "  sandrift cluster token --revoke 3f9a01c2"
    })
final class TokenCommand implements Runnable {

  private static final String ALL = "all";
  private static final int MAX_ADDRESSES = 3;
  private static final Duration LONGEST = Duration.ofDays(7);

  @Option(
      names = "--valid-for",
      paramLabel = "TIME",
      defaultValue = "1h",
      converter = TimeConverter.class,
      description = "How long it can be used, up to 7d (default ${DEFAULT-VALUE}).")
  private Duration validity = Duration.ZERO;

  @Option(names = "--list", description = "List the tokens with which a machine can still join.")
  private boolean isListing;

  @Option(
      names = "--revoke",
      paramLabel = "ID",
      description = "Revoke the unused token with this id; 'all' means every unused one.")
  private @Nullable String revoked;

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
    if (isListing && revoked != null) {
      throw new CommandFailure(ExitCode.USAGE, "give either --list or --revoke");
    }
    String id = revoked;
    if (id != null) {
      LocalMachine.run(options, spec, local -> revoke(local, id));
    } else {
      LocalMachine.run(options, spec, isListing ? this::list : this::print);
    }
  }

  private void list(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException {
    TextTable table = TextTable.headed("ID", "VALID UNTIL");
    List<Map<String, String>> tokens = new ArrayList<>();
    try (CuratorFramework client = local.connect(local.requireMember())) {
      Roster roster = LocalMachine.require(new RosterZnodes(client)).roster();
      for (Invitation each : roster.openInvitations(Instant.now())) {
        String id = Invitation.idOf(each.hash());
        String end = Instant.ofEpochMilli(each.endMillis()).toString();
        table.row(id, end);
        tokens.add(new TreeMap<>(Map.of("id", id, "end", end)));
      }
    }
    if (output.format() == OutputFormat.table && !tokens.isEmpty()) {
      PrintWriter out = spec.commandLine().getOut();
      table.print(out);
      out.flush();
    } else {
      LocalMachine.print(spec, output.format(), "No token can be used.", Map.of("tokens", tokens));
    }
  }

  private void revoke(LocalMachine local, String id)
      throws IOException, GeneralSecurityException, SetupException {
    Predicate<Invitation> isChosen =
        each -> id.equals(ALL) || id.equals(Invitation.idOf(each.hash()));
    try (CuratorFramework client = local.connect(local.requireMember())) {
      RosterZnodes znodes = new RosterZnodes(client);
      Roster before = LocalMachine.require(znodes).roster();
      if (!id.equals(ALL) && before.invitations().stream().noneMatch(isChosen)) {
        // The message doesn't quote the argument, which may be the token itself.
        throw new CommandFailure(
            ExitCode.NOT_FOUND, "no token has this id; see 'sandrift cluster token --list'");
      }
      Roster after = znodes.update(roster -> roster.withoutUnused(isChosen)).orElseThrow();
      Optional<Invitation> used = after.invitations().stream().filter(isChosen).findAny();
      if (!id.equals(ALL) && used.isPresent()) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "machine %1$s has joined with this token; if it isn't yours, run 'sandrift server remove %1$s' and 'sandrift cluster rotate-keys'"
                .formatted(used.get().usedBy()));
      }
    }
    LocalMachine.print(
        spec,
        output.format(),
        id.equals(ALL) ? "All unused tokens are revoked." : "Token " + id + " is revoked.",
        Map.of("revoked", id));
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
      String hash = JoinToken.hash(secret);
      znodes.update(roster -> roster.invite(hash, end, now));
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
                + " (id "
                + Invitation.idOf(hash)
                + "). There, run this, and paste the token when it asks: "
                + command);
      } else {
        output.format().stream(
            out,
            Json.MAPPER
                .createObjectNode()
                .put("token", token)
                .put("id", Invitation.idOf(hash))
                .put("end", end.toString())
                .put("command", command));
      }
    }
  }
}
