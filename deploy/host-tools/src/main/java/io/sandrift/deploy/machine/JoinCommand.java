package io.sandrift.deploy.machine;

import io.sandrift.deploy.disks.DiskOptions;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.deploy.local.ServerData;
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
import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.cli.TokenInput;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.io.Closeable;
import java.io.IOException;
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

/** {@code sandrift cluster join}: adds this machine to a cluster, using a join token. */
@Command(
    name = "join",
    description = {
      "Add this machine to a cluster: fetch the keys, and start ZooKeeper and the server.",
      "",
      "It uses the same networks as the other servers. A reinstalled machine that still has its data takes its old place, with its zone and addresses. Needs root. Can be repeated after an interruption."
    },
    exitCodeList = {
      "2:the command line is wrong, or the token mistyped",
      "4:a name, address or port is taken, a network is missing, the data are another cluster's, encryption is lacking, or the clocks are a day apart",
      "5:no machine of the token's cluster answers, or a firewall is in the way",
      "6:the token is used, expired or unknown; or this user may not do it"
    },
    footer = {
      "  sandrift cluster join --disks all",
      "  sandrift cluster join --witness",
      "  sandrift cluster join --address 192.0.2.12 --zone rack2 <token.txt"
    })
final class JoinCommand implements Runnable {

  @Parameters(
      arity = "0..*",
      paramLabel = "TOKEN",
      description =
          "From 'sandrift cluster token'. Without it, or with -, the command asks for it, or reads standard input.")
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
  @Mixin private MachineIdentityOptions place = new MachineIdentityOptions();
  @Mixin private DiskOptions disks = new DiskOptions();
  @Mixin private MachineOptions options;
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  /**
   * The uid of the other servers. It is read before the cluster admits this machine, and applied
   * afterwards.
   */
  private Optional<Integer> clusterUid = Optional.empty();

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
    EmbeddedZooKeeperData embedded = new EmbeddedZooKeeperData(ServerData.directory(settings));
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
      if (!hasJoined && !isWitness) {
        disks.mountOld(local, place.name(), () -> briefing(local, token));
      }
      Preflight.warn(local, isWitness);
      disks.choose(local, isWitness);
      MachineState state = hasJoined ? before.orElseThrow() : enter(local, token, settings, before);
      if (hasJoined && differsFrom(state)) {
        throw MachineIdentityOptions.setUpOtherwise(state);
      }
      Files.deleteIfExists(attemptFile(local));
      EnsembleState ensemble = local.startMember(state);
      List<String> problems =
          state.machine().witness()
              ? List.of()
              : disks.startServer(local, state).diagnosis().problems();
      local.tellOfAuthority();
      local.report(
          "Joined as " + state.machine().name() + ".",
          state,
          ensemble,
          problems,
          output.format(),
          spec.commandLine().getOut());
    } catch (JoinRefusedException e) {
      if (isUntouched) {
        ClusterDirectory.delete(local.directory.path());
      }
      throw e;
    }
  }

  private static JoinMessages.Briefing briefing(LocalMachine local, JoinToken token)
      throws IOException, GeneralSecurityException {
    Machine unnamed =
        new Machine(
            0,
            "reinstalled",
            MachineIdentityOptions.towards(token.addresses()),
            "",
            false,
            attempt(local),
            false);
    return ask(() -> JoinClient.inquire(token, unnamed, false));
  }

  private boolean differsFrom(MachineState state) {
    String known = state.machine().address();
    return !MachineIdentityOptions.isOwn(known)
        || (address != null && !MachineIdentityOptions.own(address).equals(known))
        || place.namesAnother(state.machine())
        || !networks.applyTo(state).equals(state);
  }

  private JoinToken token() {
    try {
      return JoinToken.parse(TokenInput.read(typed, "sandrift cluster token"));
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
      String own = MachineIdentityOptions.own(address != null ? address : old.address());
      wanted = new Machine(0, old.name(), own, old.zone(), old.witness(), attempt, false);
    } else {
      String own =
          address != null
              ? MachineIdentityOptions.own(address)
              : MachineIdentityOptions.towards(token.addresses());
      wanted = place.machine(settings, data, own, isWitness, attempt);
    }
    MachineIdentityOptions.requireFitting(settings, wanted);
    if (wanted.witness() && data.isPresent()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this machine holds the data of server %s; join without --witness, or run 'sandrift cluster reset' first"
              .formatted(data.get().name()));
    }
    String dataDir = ServerData.directory(settings).toString();
    MachineState planned =
        new MachineState(
            MachineState.Stage.JOINING,
            wanted,
            dataDir,
            new MachineState.Cluster("", "", 0),
            current.map(MachineState::networks).orElse(MachineState.Networks.NONE));
    // A wrong --zone must be found before the token is used up.
    options.settings(networks.applyTo(planned));
    Optional<JoinClient.ClockDifference> clocks =
        JoinClient.compareClocks(token.addresses(), token.fingerprint(), wanted);
    if (clocks.filter(JoinClient.ClockDifference::breaksTls).isPresent()) {
      throw new JoinRefusedException(
          false, "certificates would be refused, because " + clocks.get());
    }
    clocks.ifPresent(difference -> local.tell("Warning: " + difference + "."));
    planned =
        LocalNames.addTo(
            current.isPresent()
                ? networks.applyTo(planned)
                : prepare(local, token, planned, data.isPresent()));
    JoinMessages.Request request =
        new JoinMessages.Request(
            token.secret(),
            planned.machine(),
            current.map(state -> state.cluster().id()).orElse(""),
            data.map(ServerData::dataId).orElse(""),
            settings.get(ServerSettings.STORE_REPLACES));
    JoinMessages.Welcome welcome = ask(() -> JoinClient.join(token, request));
    MachineState state = planned.with(welcome.machine()).with(welcome.cluster());
    clusterUid.ifPresent(uid -> local.adoptUid(uid, settings));
    install(local, state, welcome);
    return state.at(MachineState.Stage.MEMBER);
  }

  /** Fits a new or reinstalled machine to the cluster, and checks it. The token stays unused. */
  private MachineState prepare(
      LocalMachine local, JoinToken token, MachineState bare, boolean hasData)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    JoinMessages.Briefing briefing = ask(() -> JoinClient.inquire(token, bare.machine(), false));
    JoinDefaults from =
        new JoinDefaults(bare.machine().name(), briefing.machines(), LocalAddress.all());
    Machine self =
        from.former()
            .map(former -> returning(bare.machine(), former.machine(), hasData))
            .orElse(bare.machine());
    MachineState state =
        networks
            .applyTo(networks.inherit(bare.with(self), from, options.reader()))
            .with(briefing.cluster());
    Preflight.requireFreePorts(local, state);
    Preflight.requireOpenPorts(token, self);
    if (self.witness()) {
      return state;
    }
    if (briefing.disks() != null && !briefing.disks().keys().isEmpty()) {
      disks.requireEncryption(local);
    }
    NodeSettings settings = options.settings(state);
    GroupOptions.requireUsable(settings, false);
    local.tell(
        "Hosts will log in at %s, and administrators at %s%s."
            .formatted(
                Words.listed(settings.get(ServerSettings.PORTALS)),
                settings.get(ServerSettings.ADMIN_ADDRESS),
                self.zone().isEmpty() ? "" : "; the zone is " + self.zone()));
    if (!from.missingHostSubnets().isEmpty()) {
      local.tell(
          "Warning: other servers have portals in %s, where this machine has no address."
              .formatted(Words.listed(from.missingHostSubnets())));
    }
    clusterUid = from.uid();
    return state;
  }

  private Machine returning(Machine typed, Machine former, boolean hasData) {
    return new Machine(
        0,
        typed.name(),
        address == null && MachineIdentityOptions.isOwn(former.address())
            ? former.address()
            : typed.address(),
        place.namesZone() || !typed.zone().isEmpty() ? typed.zone() : former.zone(),
        typed.witness() || (former.witness() && !hasData),
        typed.attempt(),
        false);
  }

  private interface JoinRequestCall<T> {
    T ask() throws IOException, GeneralSecurityException;
  }

  private static <T> T ask(JoinRequestCall<T> question) throws GeneralSecurityException {
    try {
      return question.ask();
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          ControlCharacters.escapeLine(
                  "no machine of the cluster admits this one: " + e.getMessage())
              + (String.valueOf(e.getMessage()).matches(".*(timed out|No route|refused).*")
                  ? ". If a firewall runs there, " + Preflight.OPEN_PORTS
                  : "")
              + (String.valueOf(e.getMessage()).contains("unreachable")
                  ? MachineIdentityOptions.NO_ROUTE
                  : ""),
          e);
    }
  }

  private static void install(LocalMachine local, MachineState state, JoinMessages.Welcome welcome)
      throws IOException, GeneralSecurityException {
    local.tell("Admitted. Making a certificate.");
    local.stop();
    EmbeddedZooKeeperData embedded = new EmbeddedZooKeeperData(Path.of(state.dataDir()));
    try (Closeable noServer = embedded.lock()) {
      local.directory.save(state);
      local.directory.setMemberDataAside();
      AddressMoves.forget(local.directory);
      local.keys.install(welcome.keys());
      local.keys.renewIfDue(state);
      local.directory.saveMembers(welcome.seats());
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
