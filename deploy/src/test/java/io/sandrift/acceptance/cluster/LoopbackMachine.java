package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A machine for {@code cluster init} and {@code join}: a loopback address and a directory. Its
 * commands run in this process, and start its services as processes.
 */
final class LoopbackMachine {

  final String name;
  final String address;
  final Path cluster;
  final Path data;
  final Path config;

  LoopbackMachine(Path root, String name, String address) throws IOException {
    this.name = name;
    this.address = address;
    Path home = Files.createDirectories(root.resolve(name));
    cluster = home.resolve("cluster");
    data = home.resolve("data");
    config =
        Files.writeString(
            home.resolve("sandrift.yaml"),
            "cluster.dir: %s%ndata-dir: %s%naccess.open: true%nstore.disks: %s%n"
                .formatted(cluster, data, home.resolve("disks")));
  }

  /** Runs a subcommand of {@code cluster} that works on this machine's files. */
  String cluster(int exitCode, String command) {
    return run(exitCode, "cluster " + command + " --config " + config);
  }

  String init() {
    return cluster(0, "init " + place());
  }

  String place() {
    return "--name " + name + " --address " + address;
  }

  String token() {
    return cluster(0, "token").lines().findFirst().orElseThrow();
  }

  String join(int exitCode, String tokenAndOptions) {
    return cluster(exitCode, "join " + tokenAndOptions + " " + place());
  }

  /** Runs a command that calls this machine's server. */
  String admin(String command) {
    return run(0, command + adminOptions());
  }

  String adminOptions() {
    return " --admin https://%s:8480 --admin-ca %s/authority.pem --token-file %s/admin-token"
        .formatted(address, cluster, cluster);
  }

  String run(int exitCode, String command) {
    Tool.Result result = Sandrift.execute(command.split(" ", -1));
    assertThat(result.exitCode())
        .as(() -> command + ":\n" + result.output() + logs())
        .isEqualTo(exitCode);
    return result.output();
  }

  String logs() {
    StringBuilder text = new StringBuilder();
    for (String log : List.of("zookeeper.log", "server.log")) {
      try {
        text.append(Files.readString(cluster.resolve(log)));
      } catch (IOException e) {
        text.append("no ").append(log).append('\n');
      }
    }
    return text.toString();
  }

  /** The service's process, if this machine's commands have started one and it runs. */
  Optional<ProcessHandle> process(String service) throws IOException {
    Path file = cluster.resolve(service + ".pid");
    String id = Files.exists(file) ? Files.readString(file).strip() : "";
    return ProcessHandle.current()
        .children()
        .filter(child -> id.equals(Long.toString(child.pid())))
        .findFirst();
  }

  void kill() throws IOException {
    for (String service : List.of("server", "zookeeper")) {
      process(service)
          .ifPresent(
              process -> {
                process.destroyForcibly();
                process.onExit().join();
              });
    }
  }
}
