package io.sandrift.deploy.csi;

import io.sandrift.deploy.csi.wire.ChapKey;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.SecretFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options that the CSI controller plugin and node plugin share. */
final class DriverOptions {

  /** Calls that run at SIGTERM may finish; Kubernetes kills a pod after 30 s. */
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(25);

  @Option(
      names = "--socket",
      paramLabel = "FILE",
      defaultValue = "/csi/csi.sock",
      description = "Unix socket to listen at (default: ${DEFAULT-VALUE}).")
  private Path socket = Path.of("");

  @Option(
      names = "--chap-key-file",
      paramLabel = "FILE",
      description =
          "File with a random line, from which CHAP secrets are derived; the same for the controller and all nodes.")
  private @Nullable Path chapKeyFile;

  Path socket() {
    return socket.toAbsolutePath();
  }

  Optional<ChapKey> chapKey() {
    try {
      return chapKeyFile == null
          ? Optional.empty()
          : Optional.of(new ChapKey(SecretFile.token(chapKeyFile)));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "--chap-key-file: " + e.getMessage(), e);
    }
  }

  static void listen(GrpcEndpoint endpoint, Path socket) {
    try {
      endpoint.listen(socket);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILURE, "can't listen at " + socket + ": " + e, e);
    }
  }

  void announce(PrintWriter out, String part) {
    out.println("The CSI " + part + " of " + IdentityService.DRIVER + " is ready at " + socket());
    out.flush();
  }
}
