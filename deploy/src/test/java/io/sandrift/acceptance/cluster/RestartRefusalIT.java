package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code server restart} for a packaged server with an unprotected peer address. The command runs
 * in namespaces without a network, where it sees the test's settings and a systemctl that fails.
 */
@Tag("security")
@Tag("long")
class RestartRefusalIT {

  private static final String AS_INSTALLED =
      """
      mount -n -t tmpfs tmpfs /run && mkdir -p /run/systemd/system &&
        mount -n -t overlay overlay -o "lowerdir=$0/etc:/etc" /etc &&
        PATH=$0/bin:$PATH exec "$@"
      """;

  private static final String ASKED_SYSTEMD = "systemctl was called";

  @TempDir private Path root;

  @BeforeEach
  void install() throws Exception {
    write("etc/systemd/system/sandrift-server.service", "");
    write("etc/default/sandrift", "");
    write(
        "etc/sandrift/sandrift.yaml",
        "cluster.dir: %1$s/cluster%ndata-dir: %1$s/data%npeer.address: 192.0.2.11:3261%n"
            .formatted(root));
    write("data/server.json", "{\"id\": \"a\", \"dataId\": \"1\"}");
    Files.setPosixFilePermissions(
        write("bin/systemctl", "#!/bin/sh\necho " + ASKED_SYSTEMD + "\nexit 1\n"),
        PosixFilePermissions.fromString("rwx------"));
    assumeTrue(run(List.of("true")).exitCode() == 0, "needs root and overlayfs");
  }

  @Test
  void aServerThatWouldNotStartAgainIsLeftRunning() throws Exception {
    Tool.Result restart = run(Sandrift.command("server", "restart"));

    assertThat(restart.output())
        .contains("nothing was restarted", "SANDRIFT_PEER_INSECURE=true")
        .doesNotContain(ASKED_SYSTEMD);
    assertThat(restart.exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void theVariableThatTheRefusalNamesLetsTheRestartBegin() throws Exception {
    write("etc/default/sandrift", "SANDRIFT_PEER_INSECURE=true\n");

    assertThat(run(Sandrift.command("server", "restart")).output()).contains(ASKED_SYSTEMD);
  }

  private Tool.Result run(List<String> command) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of("unshare", "--mount", "--net", "sh", "-c", AS_INSTALLED, root.toString()));
    all.addAll(command);
    return Tool.run(Sandrift.DEADLINE, all.toArray(String[]::new));
  }

  private Path write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }
}
