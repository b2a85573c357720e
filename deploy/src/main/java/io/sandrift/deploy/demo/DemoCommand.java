package io.sandrift.deploy.demo;

import io.sandrift.load.membership.MembershipException;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift demo}: starts a trial cluster on this machine, with ZooKeeper and by default
 * three servers. It creates a volume, prints how to mount it, and can play scripted scenarios.
 */
@Command(
    name = "demo",
    description = {
      "Start ZooKeeper and three servers on this machine, make a volume with two copies,"
          + " and print how to mount it. Kill any server: the volume keeps working, and the server is"
          + " started again.",
      "",
      "The cluster is idle until you choose a scene, with an option or on the dashboard.",
      "",
      "Ctrl-C stops all of it; what the volumes hold stays in the data directory for the next time."
    },
    exitCodeList = {
      "0:stopped by Ctrl-C or SIGTERM; with --exit, the scene has succeeded",
      "1:it can't start, or with --exit the scene has failed; the message says why"
    },
    footer = {
      "  sandrift demo --story",
      "  sandrift demo --story --exit",
      "  sandrift demo",
      "  sandrift demo --slow-disk",
      "  sandrift demo --two-sites",
      "  sandrift demo --servers 1",
      "  sandrift demo --portal 127.0.0.1:0 --admin 127.0.0.1:0 --data-dir /tmp/try"
    })
public final class DemoCommand implements Runnable {

  static final int MAX_SERVERS = 9;

  private static final int LAST_PORT = 65_535;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      defaultValue = "sandrift-data",
      description = "Where everything is kept (default ./${DEFAULT-VALUE}).")
  private String dataDir = "sandrift-data";

  @Option(
      names = "--portal",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:3260",
      description =
          "Where initiators log in: the group portal, and the servers have the ports that follow;"
              + " port 0 is any free one (default ${DEFAULT-VALUE}).")
  private String portal = "127.0.0.1:3260";

  @Option(
      names = "--admin",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:8480",
      description = "Where the admin API listens, likewise (default ${DEFAULT-VALUE}).")
  private String admin = "127.0.0.1:8480";

  @Option(
      names = "--servers",
      paramLabel = "COUNT",
      defaultValue = "3",
      description = "How many servers, 1 to 9, each a process (default ${DEFAULT-VALUE}).")
  private int servers = 3;

  @Option(
      names = "--restart-after",
      paramLabel = "SECONDS",
      description =
          "For how long a server that was killed stays away (default 15; with --two-sites 120).")
  private @Nullable Integer restartAfter;

  @Option(
      names = "--story",
      description =
          "Play the story, in about a minute: hosts crowd on one server, Sandrift moves them, a"
              + " server is killed, and a summary says what the hosts measured.")
  private boolean story;

  @Option(
      names = "--slow-disk",
      description =
          "Also start hosts that work on a scratch volume, and then make one disk slow. Watch what they get while the planner finds the disk and replaces its copies.")
  private boolean slowDisk;

  @Option(
      names = "--two-sites",
      description =
          "Start two new clusters of one server instead. One mirrors its volumes to the other, is killed, and gets them back after a failover. You can then kill a site yourself.")
  private boolean twoSites;

  @Option(
      names = "--exit",
      description = "End after a scene's summary; the exit code tells how it went.")
  private boolean exit;

  @Option(
      names = "--volume",
      paramLabel = "NAME",
      defaultValue = "demo",
      description = "Volume to make unless there is one of that name (default ${DEFAULT-VALUE}).")
  private String volume = "demo";

  @Option(
      names = "--volume-size",
      paramLabel = "SIZE",
      defaultValue = "1GiB",
      description = "Its size; it takes space only as it is written (default ${DEFAULT-VALUE}).")
  private String volumeSize = "1GiB";

  @Spec private CommandSpec spec = CommandSpec.create();

  private final String version;

  private DemoCommand(String version) {
    this.version = version;
  }

  /** The command. */
  public static CommandLine commandLine(String version) {
    return new CommandLine(new DemoCommand(version));
  }

  @Override
  public void run() {
    VolumeSpec wanted;
    if (servers < 1 || servers > MAX_SERVERS) {
      throw new ParameterException(
          spec.commandLine(), "--servers " + servers + " is not from 1 to " + MAX_SERVERS);
    }
    try {
      wanted =
          VolumeSpec.of(
              new VolumeName(volume),
              ByteSize.parse(volumeSize)
                  .roundedUpTo(VolumeProperties.DEFAULTS.blockBytes())
                  .bytes());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
    if (restartAfter != null && restartAfter < 1) {
      throw new ParameterException(
          spec.commandLine(), "--restart-after " + restartAfter + " is not 1 or more");
    }
    Path directory = Path.of(dataDir);
    if (story && slowDisk) {
      throw new ParameterException(
          spec.commandLine(), "--slow-disk doesn't go with --story; choose one");
    }
    if (scene().isPresent() && servers == 1) {
      throw new ParameterException(
          spec.commandLine(), "--" + scene().get().word + " needs two or more servers");
    }
    if (twoSites) {
      refuseOptionsOfOneCluster();
    } else if (exit && scene().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "--exit needs a scene to end after; add --story, --slow-disk or --two-sites");
    }
    SettingsReader settings =
        new SettingsReader()
            .environment(cacheModeVariable())
            .flag(ServerSettings.DATA_DIR, DemoDirectory.dataOf(directory, 1).toString())
            .flag(ServerSettings.STORE_DISKS, DemoDirectory.disksOf(directory, 1).toString())
            .flag(ServerSettings.SERVER_ID, DemoDirectory.idOf(1))
            .flag(ServerSettings.PORTALS, "--portal", portal)
            .flag(ServerSettings.ADMIN_ADDRESS, "--admin", admin)
            // The demo listens on loopback and is only for trying out, so new volumes are open to
            // all initiators, and the dashboard asks for no token.
            .flag(ServerSettings.ADMIN_REQUIRE_TOKEN, "false")
            .flag(ServerSettings.ACCESS_OPEN, "true");
    try {
      run(settings.conclude(), directory, wanted);
    } catch (SettingsException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private void refuseOptionsOfOneCluster() {
    for (String option :
        List.of("--story", "--slow-disk", "--servers", "--volume", "--volume-size")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(
            spec.commandLine(), option + " doesn't go with --two-sites; leave one out");
      }
    }
  }

  private Optional<Scene> scene() {
    return story ? Optional.of(Scene.STORY) : Optional.of(Scene.SLOW_DISK).filter(any -> slowDisk);
  }

  /** The servers of a larger demo inherit it; a lone one runs in this process. */
  private static Map<String, String> cacheModeVariable() {
    String variable = ServerSettings.VOLUME_CACHE_MODE.variable();
    String mode = System.getenv(variable);
    return mode == null ? Map.of() : Map.of(variable, mode);
  }

  private void run(NodeSettings settings, Path path, VolumeSpec wanted) {
    PrintWriter out = spec.commandLine().getOut();
    try {
      if (twoSites) {
        TwoSitesDemo.run(version, path, wishes(settings, wanted), out);
        return;
      }
      try (DemoDirectory directory = DemoDirectory.open(path, servers)) {
        if (servers == 1) {
          new SingleServerDemo(version, directory).run(settings, wanted, out);
        } else {
          ClusterDemo.run(version, directory, wishes(settings, wanted), out);
        }
      }
    } catch (FileSystemException e) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "data directory " + path + " can't be used (" + e + "); choose another --data-dir",
          e);
    } catch (IOException | SetupException | CatalogException | MembershipException e) {
      throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILURE, "the demo was interrupted", e);
    }
  }

  private ClusterDemo.DemoOptions wishes(NodeSettings settings, VolumeSpec wanted) {
    List<HostPort> portals = settings.get(ServerSettings.PORTALS);
    HostPort api = settings.get(ServerSettings.ADMIN_ADDRESS);
    if (portals.size() > 1 || Math.max(portals.get(0).port(), api.port()) + servers > LAST_PORT) {
      throw new ParameterException(
          spec.commandLine(),
          "--portal and --admin take one address each, with " + servers + " ports after it");
    }
    // A site must stay down long enough for a failover by hand.
    int seconds = Objects.requireNonNullElse(restartAfter, twoSites ? 120 : 15);
    return new ClusterDemo.DemoOptions(
        servers, portals.get(0), api, wanted, scene(), exit, Duration.ofSeconds(seconds));
  }
}
