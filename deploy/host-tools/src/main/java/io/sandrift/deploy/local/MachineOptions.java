package io.sandrift.deploy.local;

import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.server.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where this machine's settings and keys are. */
public final class MachineOptions {

  static final Path USUAL_CONFIG = Path.of("/etc/sandrift/sandrift.yaml");

  private static final Path UNIT_VARIABLES = Path.of("/etc/default/sandrift");
  private static final Pattern VARIABLE =
      Pattern.compile("(?m)^\\s*(SANDRIFT_\\w+)=([\"']?)(.*?)\\2\\s*$");

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "The server's settings (default: /etc/sandrift/sandrift.yaml, if it is there).")
  private @Nullable Path config;

  @Option(
      names = "--cluster-dir",
      paramLabel = "DIRECTORY",
      description = "Where this machine's keys are (default: the setting cluster.dir).")
  private @Nullable String clusterDir;

  private final Map<String, String> environment;

  public MachineOptions(Map<String, String> environment) {
    this.environment = environment;
  }

  public Optional<Path> config() {
    return config != null
        ? Optional.of(config.toAbsolutePath())
        : Optional.of(USUAL_CONFIG).filter(Files::exists);
  }

  /** Whether the service units would find the same settings as this command. */
  boolean fitsUnits() {
    return config().equals(Optional.of(USUAL_CONFIG))
        && clusterDir == null
        && !environment.containsKey(ServerSettings.CLUSTER_DIR.variable());
  }

  /** The settings that the administrator has made, as the server will see them. */
  public SettingsReader reader() throws IOException {
    SettingsReader reader = new SettingsReader();
    config().ifPresent(reader::file);
    if (Services.hasUnits() && fitsUnits()) {
      String text = Files.exists(UNIT_VARIABLES) ? Files.readString(UNIT_VARIABLES) : "";
      VARIABLE
          .matcher(text)
          .results()
          .forEach(line -> reader.environment(Map.of(line.group(1), line.group(3))));
    } else {
      reader.environment(environment);
    }
    return clusterDir == null ? reader : reader.flag(ServerSettings.CLUSTER_DIR, clusterDir);
  }

  public ClusterDirectory directory() throws IOException {
    return new ClusterDirectory(Path.of(reader().peek(ServerSettings.CLUSTER_DIR)));
  }

  /** The settings that the server will run with. */
  public NodeSettings settings(MachineState state) throws IOException, SettingsException {
    SettingsReader reader = reader();
    MachineSettings.addTo(reader, directory(), state);
    return reader.conclude();
  }
}
