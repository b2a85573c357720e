package io.sandrift.deploy.machine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.JoinRefusedException;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.AddressMoves;
import io.sandrift.server.node.member.JoinClient;
import io.sandrift.server.node.member.JoinMessages;
import io.sandrift.server.node.member.JoinToken;
import io.sandrift.server.node.member.LocalNames;
import io.sandrift.server.node.member.Secrets;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.text.Visible;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code sandrift cluster join}. */
@Command(
    name = "join",
    description = {
      "Add this machine to a cluster: fetch the keys, and start ZooKeeper and the server.",
      "",
      "A reinstalled machine that still has its data takes its old place. Needs root. Can be repeated after it was cut off."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      "1:a step has failed; the message says why",
      "2:the command line is wrong, or the token mistyped",
      "4:the name or address is taken, the data are another cluster's, or the clocks are a day apart",
      "5:no machine of the token's cluster answers",
      "6:the token is used, expired or unknown; or this user may not do it"
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  sandrift cluster join TOKEN",
      "  sandrift cluster join TOKEN --witness",
      "  sandrift cluster join - --address 192.0.2.12 --zone rack2 <token.txt"
    })
final class JoinCommand implements Runnable {

  private static final int MOST_TOKEN_BYTES = 4096;

  @Parameters(
      arity = "1..*",
      paramLabel = "TOKEN",
      description =
          "From 'sandrift cluster token'; - reads it from standard input, where other users can't see it.")
  private List<String> typed = new ArrayList<>();

  @Option(
      names = "--witness",
      description = "Only vote, and run no server: the third machine beside two servers.")
  private boolean isWitness;

  @Option(
      names = "--address",
      paramLabel = "IP|SUBNET",
      description =
          "This machine's address for the other machines (default: that of its route to the cluster).")
  private @Nullable String address;

  @Mixin private NetworkOptions networks = new NetworkOptions();
  @Mixin private PlaceOptions place = new PlaceOptions();
  @Mixin private MachineOptions options;
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  JoinCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(options, spec, this::join);
  }

  private void join(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    JoinToken token = token();
    NodeSettings settings = options.reader().conclude();
    EmbeddedData embedded = new EmbeddedData(ServerData.directory(settings));
    if (embedded.exists()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "%s holds a single server's data, which can't be merged with a cluster; to keep them, run 'sandrift cluster init' here, or else 'sandrift cluster reset'"
              .formatted(embedded.dataDir()));
    }
    boolean isUntouched = Files.notExists(local.directory.path());
    try (Closeable alone = local.lock(ServerData.directory(settings))) {
      Optional<MachineState> before = local.directory.state();
      boolean hasJoined =
          before.filter(state -> state.obstacle().isEmpty()).isPresent()
              && local.keys.fingerprint().equals(token.fingerprint());
      MachineState state = hasJoined ? before.orElseThrow() : enter(local, token, settings, before);
      if (hasJoined && differsFrom(state)) {
        throw PlaceOptions.setUpOtherwise(state);
      }
      Files.deleteIfExists(attemptFile(local));
      EnsembleState ensemble = local.startMember(state);
      JsonNode status =
          state.machine().witness() ? MissingNode.getInstance() : local.startServer(state);
      local.tellOfAuthority();
      local.report(
          "Joined as " + state.machine().name() + ".",
          state,
          ensemble,
          status,
          output.format(),
          spec.commandLine().getOut());
    } catch (JoinRefusedException e) {
      if (isUntouched) {
        ClusterDirectory.delete(local.directory.path());
      }
      throw e;
    }
  }

  private boolean differsFrom(MachineState state) {
    String known = state.machine().address();
    return !PlaceOptions.isOwn(known)
        || (address != null && !PlaceOptions.own(address).equals(known))
        || place.namesAnother(state.machine())
        || !networks.applyTo(state).equals(state);
  }

  private JoinToken token() throws IOException {
    try {
      return JoinToken.parse(
          typed.equals(List.of("-"))
              ? new String(System.in.readNBytes(MOST_TOKEN_BYTES), StandardCharsets.UTF_8)
              : String.join("", typed));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /** Asks the cluster, and writes all files. A refusal leaves the machine as it was. */
  private MachineState enter(
      LocalMachine local, JoinToken token, NodeSettings settings, Optional<MachineState> before)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    Optional<MachineState> current =
        before.filter(state -> state.stage() != MachineState.Stage.REMOVED);
    if (current.filter(state -> state.stage() == MachineState.Stage.PREPARING).isPresent()) {
      throw new CommandFailure(ExitCode.CONFLICT, current.get().obstacle().orElseThrow());
    }
    Optional<ServerData> data = ServerData.find(settings);
    String attempt = attempt(local);
    Machine wanted;
    if (current.isPresent()) {
      // The ensemble or the keys were replaced while this machine was away.
      Machine old = current.get().machine();
      String own = PlaceOptions.own(address != null ? address : old.address());
      wanted = new Machine(0, old.name(), own, old.zone(), old.witness(), attempt, false);
    } else {
      String own =
          address != null ? PlaceOptions.own(address) : PlaceOptions.towards(token.addresses());
      wanted = place.machine(settings, data, own, isWitness, attempt);
      PlaceOptions.requireFreePorts(wanted);
    }
    PlaceOptions.requireFitting(settings, wanted);
    if (wanted.witness() && data.isPresent()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this machine holds the data of server %s; join without --witness, or run 'sandrift cluster reset' first"
              .formatted(data.get().name()));
    }
    String dataDir = ServerData.directory(settings).toString();
    // A wrong --zone must be found before the token is used up.
    MachineState planned =
        LocalNames.addTo(
            networks.applyTo(
                new MachineState(
                    MachineState.Stage.JOINING,
                    wanted,
                    dataDir,
                    new MachineState.Cluster("", "", 0),
                    current.map(MachineState::networks).orElse(MachineState.Networks.NONE))));
    options.settings(planned);
    Optional<JoinClient.ClockDifference> clocks =
        JoinClient.compareClocks(token.addresses(), token.fingerprint(), wanted);
    if (clocks.filter(JoinClient.ClockDifference::breaksTls).isPresent()) {
      throw new JoinRefusedException(
          false, "certificates would be refused, because " + clocks.get());
    }
    clocks.ifPresent(difference -> local.tell("Warning: " + difference + "."));
    JoinMessages.Welcome welcome =
        ask(
            token,
            new JoinMessages.Request(
                token.secret(),
                wanted,
                current.map(state -> state.cluster().id()).orElse(""),
                data.map(ServerData::dataId).orElse(""),
                settings.get(ServerSettings.STORE_REPLACES)));
    MachineState state = planned.with(welcome.machine()).with(welcome.cluster());
    install(local, state, welcome);
    return state.at(MachineState.Stage.MEMBER);
  }

  private static JoinMessages.Welcome ask(JoinToken token, JoinMessages.Request request)
      throws GeneralSecurityException {
    try {
      return JoinClient.join(token, request);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          Visible.line("no machine of the cluster admits this one: " + e.getMessage()),
          e);
    }
  }

  private static void install(LocalMachine local, MachineState state, JoinMessages.Welcome welcome)
      throws IOException, GeneralSecurityException {
    local.tell("Admitted. Making a certificate.");
    local.stop();
    EmbeddedData embedded = new EmbeddedData(Path.of(state.dataDir()));
    try (Closeable noServer = embedded.lock()) {
      local.directory.save(state);
      local.directory.setMemberDataAside();
      AddressMoves.forget(local.directory);
      local.keys.install(welcome.keys());
      local.keys.renewIfDue(state);
      local.directory.saveSeats(welcome.seats());
      if (!state.machine().witness()) {
        embedded.retire(local.directory);
        local.handOverDisks();
      }
      local.directory.save(state.at(MachineState.Stage.MEMBER));
    }
  }

  /** Saved before the cluster is asked, so that a repeated join may use the same token. */
  private static String attempt(LocalMachine local) throws IOException {
    if (Files.notExists(attemptFile(local))) {
      local.directory.write(attemptFile(local), Secrets.random(16));
    }
    return Files.readString(attemptFile(local));
  }

  private static Path attemptFile(LocalMachine local) {
    return local.directory.path().resolve("join-id");
  }
}
