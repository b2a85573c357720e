package io.sandrift.deploy.local;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.deploy.local.Services.Service;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.JoinRefusedException;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterException;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.ensemble.roster.VoterPlan;
import io.sandrift.load.json.Json;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.node.member.MachineKeys;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.node.setup.ZooKeeperAccess;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.LocalServerLookup;
import io.sandrift.volume.cli.OutputFormat;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.LocalServer;
import io.sandrift.volume.text.ControlCharacters;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The context of a command that sets up or changes this machine: its settings, keys and services.
 * It also implements the steps that such commands share, such as starting ZooKeeper and the server.
 */
public final class LocalMachine {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final Duration SESSION = Duration.ofSeconds(10);

  private static final int CONNECT_SECONDS = 45;

  public final MachineOptions options;
  public final ClusterDirectory directory;
  public final MachineKeys keys;
  public final Services services;

  private final PrintWriter progress;

  /** A command's work. */
  public interface Work {
    void run(LocalMachine machine)
        throws IOException, GeneralSecurityException, SetupException, SettingsException;
  }

  private LocalMachine(MachineOptions options, PrintWriter progress) throws IOException {
    this.options = options;
    this.directory = options.directory();
    this.keys = new MachineKeys(directory, InstantSource.system());
    this.services =
        Services.hasUnits() && options.fitsUnits()
            ? new SystemdServices()
            : new BackgroundServices(directory, options.config());
    this.progress = progress;
  }

  /** Runs a command's work, and turns its failures into exit codes. */
  public static void run(MachineOptions options, CommandSpec command, Work work) {
    try {
      LocalMachine machine = new LocalMachine(options, command.commandLine().getErr());
      if (Files.exists(machine.directory.path()) && !Files.isWritable(machine.directory.path())) {
        throw new AccessDeniedException(machine.directory.path().toString());
      }
      work.run(machine);
    } catch (AccessDeniedException e) {
      throw new CommandFailure(
          ExitCode.DENIED, "this user may not use " + e.getFile() + "; run this as root", e);
    } catch (SettingsException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    } catch (JoinRefusedException e) {
      throw new CommandFailure(
          e.isTokenBad() ? ExitCode.DENIED : ExitCode.CONFLICT,
          ControlCharacters.escapeLine(String.valueOf(e.getMessage())),
          e);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILURE, FileFailure.describe(e), e);
    } catch (GeneralSecurityException | SetupException | RosterException | CatalogException e) {
      throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Makes {@code cluster.dir} for the user that the server runs as, and keeps other commands out.
   */
  public Closeable lock(Path dataDir) throws IOException {
    Path path = directory.path();
    Optional<String> foreign = directory.foreignFile();
    if (foreign.isPresent() || dataDir.startsWith(path)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "cluster.dir %s holds %s; choose an empty directory"
              .formatted(path, foreign.orElse("the data directory")));
    }
    Files.createDirectories(path);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    if (services instanceof SystemdServices) {
      Files.setOwner(
          path,
          path.getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName(SystemdServices.USER));
    } else if (Files.exists(dataDir)) {
      PosixFileAttributes data = Files.readAttributes(dataDir, PosixFileAttributes.class);
      Files.setOwner(path, data.owner());
      Files.getFileAttributeView(path, PosixFileAttributeView.class).setGroup(data.group());
    }
    Path file = path.resolve("command.lock");
    FileChannel lock =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    if (lock.tryLock() == null) {
      lock.close();
      throw new CommandFailure(
          ExitCode.CONFLICT, "another command is setting this machine up; wait for it");
    }
    directory.chownToOwner(file);
    return lock;
  }

  /** Returns the state of a machine that has its keys. */
  public MachineState requireMember() throws SetupException {
    MachineState state =
        directory
            .state()
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.CONFLICT,
                        "this machine is in no cluster that 'sandrift cluster init' has made: %s has no keys"
                            .formatted(directory.path())));
    if (state.obstacle().isPresent()) {
      throw new CommandFailure(ExitCode.CONFLICT, state.obstacle().get());
    }
    return state;
  }

  /** Returns a started client of the ensemble, which may not be connected yet. */
  public CuratorFramework client(MachineState state) throws SetupException {
    Machine self = state.machine();
    CuratorFramework client =
        ZooKeeperAccess.ofMachine(directory, self, () -> directory.otherMembers(self))
            .client(SESSION);
    client.start();
    return client;
  }

  /** Returns a connected client. */
  public CuratorFramework connect(MachineState state) throws SetupException {
    CuratorFramework client = client(state);
    if (!connects(client)) {
      client.close();
      throw new SetupException(
          "no majority of ZooKeeper's voters answers; start their machines, or if those are lost for good, see 'sandrift cluster recover --new-ensemble'; "
              + services.log(Service.ZOOKEEPER));
    }
    return client;
  }

  public static boolean connects(CuratorFramework client) {
    try {
      return client.blockUntilConnected(CONNECT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILURE, "interrupted", e);
    }
  }

  public static EnsembleState require(RosterZnodes znodes) {
    return znodes
        .read()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.CONFLICT,
                    "ZooKeeper has no list of the machines yet; finish 'sandrift cluster init' first"));
  }

  public void stop() throws IOException {
    services.stop(Service.SERVER);
    services.stop(Service.ZOOKEEPER);
  }

  /** After a reinstall, the server's user may have another number than the files on its disks. */
  public void handOverDisks() throws IOException {
    Path root = Path.of(options.reader().peek(ServerSettings.STORE_DISKS)).toAbsolutePath();
    for (Path mount : DiskLabel.below(root).keySet()) {
      try {
        services.handOver(mount);
      } catch (IOException e) {
        tell("Note: the server may be unable to open " + mount + ": " + e.getMessage());
      }
    }
  }

  /**
   * Gives the server's user the uid that it has on the other machines, or prints a warning if that
   * fails.
   */
  public void adoptUid(int uid, NodeSettings settings) {
    try {
      services.changeUid(
          uid,
          Stream.of(
                  directory.path(),
                  MachineOptions.USUAL_CONFIG.resolveSibling(""),
                  ServerData.directory(settings),
                  Path.of(settings.get(ServerSettings.STORE_DISKS)))
              .filter(Files::exists)
              .toList());
    } catch (IOException e) {
      tell(
          "Warning: the user sandrift has uid %d in the cluster, and can't have it here (%s). Backups to a directory need one uid on all servers; see 'The user' in the manual's page on installing."
              .formatted(uid, e.getMessage()));
    }
  }

  /**
   * Starts this machine's ZooKeeper member, and waits until it has caught up and has its planned
   * role.
   */
  public EnsembleState startMember(MachineState state) throws IOException, SetupException {
    tell("Starting ZooKeeper.");
    services.start(Service.ZOOKEEPER);
    Machine self = state.machine();
    try (CuratorFramework client = client(state)) {
      RosterZnodes znodes = new RosterZnodes(client);
      return await(
          Service.ZOOKEEPER,
          () -> {
            if (!client.getZookeeperClient().isConnected()) {
              return Optional.empty();
            }
            return znodes
                .read()
                .filter(now -> now.runs(self) && VoterPlan.next(now, Set.of()).isEmpty());
          },
          () -> catchUpOf(self, client));
    }
  }

  private static Optional<String> catchUpOf(Machine self, CuratorFramework client) {
    return Optional.of(client)
        .filter(its -> its.getZookeeperClient().isConnected())
        .flatMap(its -> new RosterZnodes(its).read())
        .flatMap(ensemble -> ensemble.catchUpOf(self))
        .filter(progress -> !progress.isStalled())
        .map(progress -> "Receiving the catalog: " + progress.inWords() + ".");
  }

  /** Restarts the member, and waits until it serves, and the new process shows as running. */
  public void restartMember(Machine self) throws IOException, SetupException {
    tell("Restarting ZooKeeper.");
    services.restart(Service.ZOOKEEPER);
    try (CuratorFramework here =
        ZooKeeperAccess.ofMachine(directory, self, List::of).client(SESSION)) {
      here.start();
      RosterZnodes znodes = new RosterZnodes(here);
      await(
          Service.ZOOKEEPER,
          () -> {
            if (!here.getZookeeperClient().isConnected()) {
              return Optional.empty();
            }
            // The old process shows as running until its session expires.
            znodes.withdraw(self.number());
            return Optional.of(self);
          });
      await(Service.ZOOKEEPER, () -> znodes.read().filter(now -> now.runs(self)));
    }
  }

  /** Starts the server, and returns the cluster's status as it sees it. */
  public ClusterStatusView startServer(MachineState state) throws IOException, SettingsException {
    tell("Starting the server.");
    LocalServer server = server(state);

    services.start(Service.SERVER);
    AdminClient client = LocalServerLookup.connect(server);
    return await(
        Service.SERVER,
        () -> Optional.of(client.get("/v1/cluster", ClusterStatusView.class).value()));
  }

  public LocalServer server(MachineState state) throws IOException, SettingsException {
    return MachineSettings.noteServer(options.settings(state), state);
  }

  /** Returns a client for the admin API of this machine's server. */
  public AdminClient adminClient(MachineState state) throws IOException, SettingsException {
    return LocalServerLookup.connect(server(state));
  }

  public void tellOfAuthority() {
    tell(
        "Browsers need a new copy of " + directory.trusted() + " for the new names and addresses.");
  }

  /** Waits for a result that needs a service which was just started. */
  public <T> T await(Service service, Supplier<Optional<T>> result) throws IOException {
    return await(service, result, Optional::empty);
  }

  /**
   * @param progress describes work that is advancing, during which the wait doesn't time out
   */
  private <T> T await(
      Service service, Supplier<Optional<T>> result, Supplier<Optional<String>> progress)
      throws IOException {
    long start = System.nanoTime();
    long told = start;
    for (int round = 1; ; round++) {
      String trouble = "";
      boolean isReportDue = System.nanoTime() - told > PROGRESS_INTERVAL.toNanos();
      try {
        Optional<T> found = result.get();
        if (found.isPresent()) {
          return found.get();
        }
        if (isReportDue) {
          Optional<String> advance = progress.get();
          if (advance.isPresent()) {
            tell(advance.get());
            start = System.nanoTime();
            told = start;
          }
        }
      } catch (CommandFailure | RosterException e) {
        trouble = e.getCause() instanceof ConnectException ? "" : " (" + e.getMessage() + ")";
      }
      long now = System.nanoTime();
      String name = "sandrift " + service.command();
      if (round % 10 == 0 && services.hasEnded(service)) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            "'%s' has ended; fix the cause, then repeat. %s"
                .formatted(name, services.log(service)));
      }
      if (now - start > START_TIMEOUT.toNanos()) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            "'%s' isn't ready%s; fix the cause, then repeat. %s"
                .formatted(name, trouble, services.log(service)));
      }
      if (isReportDue && now - told > PROGRESS_INTERVAL.toNanos()) {
        told = now;
        tell("Still waiting%s; %s".formatted(trouble, services.log(service)));
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** Prints the result of {@code init} or {@code join}. */
  public void report(
      String headline,
      MachineState state,
      EnsembleState ensemble,
      List<String> problems,
      OutputFormat format,
      PrintWriter out) {
    Machine self = state.machine();
    services
        .advice(self.witness() ? List.of(Service.ZOOKEEPER) : List.of(Service.values()))
        .ifPresent(this::tell);
    problems.forEach(problem -> tell("Note: " + ControlCharacters.escapeLine(problem)));
    if (format == OutputFormat.table) {
      out.println(headline + " " + ensemble.summary());
      out.flush();
    } else {
      format.stream(
          out,
          Json.MAPPER
              .createObjectNode()
              .put("name", self.name())
              .put("address", self.address())
              .put("witness", self.witness())
              .put("voters", ensemble.voters().size())
              .put("spareVoters", ensemble.spareVoters()));
    }
  }

  /** Prints a command's result: the words for a person, or else the fields. */
  public static void print(
      CommandSpec command, OutputFormat format, String words, Map<String, ?> fields) {
    PrintWriter out = command.commandLine().getOut();
    if (format == OutputFormat.table) {
      out.println(words);
      out.flush();
    } else {
      format.stream(out, Json.MAPPER.<JsonNode>valueToTree(new TreeMap<>(fields)));
    }
  }

  public void tell(String line) {
    progress.println(line);
    progress.flush();
  }
}
