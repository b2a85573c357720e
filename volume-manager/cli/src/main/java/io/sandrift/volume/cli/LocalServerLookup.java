package io.sandrift.volume.cli;

import io.sandrift.volume.files.LocalServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the server on this machine, so that commands need no option to reach its admin API. */
public final class LocalServerLookup {

  private LocalServerLookup() {}

  private static Path directory() {
    return Path.of(
        System.getenv().getOrDefault("SANDRIFT_CLUSTER_DIR", LocalServer.DEFAULT_DIRECTORY));
  }

  /** Whether this machine may have a server that only root can find. */
  static boolean isHidden() {
    Path file = directory().resolve(LocalServer.FILE);
    return !Files.notExists(file) && !Files.isReadable(file);
  }

  /**
   * Whether this machine is in a cluster, perhaps as a witness, or has had a server under systemd.
   */
  static boolean isInstalled() {
    return Files.exists(directory()) || Files.exists(Path.of("/var/lib/sandrift/server.json"));
  }

  static Optional<LocalServer> find() {
    Path file = directory().resolve(LocalServer.FILE);
    if (!Files.isReadable(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(LocalServer.decode(Files.readAllBytes(file)));
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          file + " can't be read (" + e.getMessage() + "); name a server with --admin",
          e);
    }
  }

  /** False with a site's own certificate, whose issuer also signs certificates for other hosts. */
  static boolean trustsOnlyItsCluster(LocalServer server) {
    try {
      return Files.isSameFile(
          Path.of(server.authorityFile()), directory().resolve("authority.pem"));
    } catch (IOException e) {
      return false;
    }
  }

  public static AdminClient connect(LocalServer server) {
    return AdminClient.at(
        server.address(), AdminOption.read(Path.of(server.tokenFile())), server.authorityFile());
  }
}
