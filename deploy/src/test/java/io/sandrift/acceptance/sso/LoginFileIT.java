package io.sandrift.acceptance.sso;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Ports;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.files.LocalServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code login} and {@code logout} do with the usual token file, in a home of the test's. */
@Tag("long")
class LoginFileIT {
  @TempDir private Path home;

  /** No server listens there. */
  private final String admin = Ports.nextAddress();

  @Test
  void rootOnAServerKeepsItsOwnToken() throws Exception {
    Files.write(home.resolve(LocalServer.FILE), new LocalServer(admin, "", "").encode());

    Tool.Result result = run("login");

    assertThat(result.output()).contains("root on a server needs no sign-in");
    assertThat(home.resolve(".config")).doesNotExist();
  }

  @Test
  void logoutKeepsTheTokenIfNoServerCanEndIt() throws Exception {
    Path file = Files.createDirectories(home.resolve(".config/sandrift/logins")).resolve("a");
    DurableFiles.replacePrivate(
        file,
        "a-token\n# Written by 'sandrift login'.\n# Only for: http://%s\n"
            .formatted(admin)
            .getBytes(StandardCharsets.UTF_8),
        null);

    assertThat(run("logout").exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(file).exists();
  }

  private Tool.Result run(String name) throws Exception {
    List<String> command = new ArrayList<>(Sandrift.command(name, "--admin", admin));
    command.add(1, "-Duser.home=" + home);
    command.addAll(0, List.of("env", "SANDRIFT_CLUSTER_DIR=" + home));
    return Tool.run(Sandrift.DEADLINE, command.toArray(new String[0]));
  }
}
