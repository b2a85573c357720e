package io.sandrift.volume.cli;

import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The address and credentials with which commands reach the server on this machine without any option. {@code cluster init} and {@code
 * cluster join} store this in {@code cluster.dir}, where only root and the server can read it.
 *
 * @param authorityFile the path of the authority's certificate
 * @param tokenFile the path of an admin's token
 */
public record LocalServer(String address, String authorityFile, String tokenFile) {

  public static final String FILE = "admin.json";
  public static final String USUAL_DIRECTORY = "/var/lib/sandrift-cluster";

  private static final int FORMAT = 1;

  private static Path directory() {
    return Path.of(System.getenv().getOrDefault("SANDRIFT_CLUSTER_DIR", USUAL_DIRECTORY));
  }

  /** Whether this machine may have a server that only root can find. */
  static boolean isHidden() {
    Path file = directory().resolve(FILE);
    return !Files.notExists(file) && !Files.isReadable(file);
  }

  /**
   * Whether this machine is in a cluster, perhaps as a witness, or has had a server under systemd.
   */
  static boolean isInstalled() {
    return Files.exists(directory()) || Files.exists(Path.of("/var/lib/sandrift/server.json"));
  }

  static Optional<LocalServer> find() {
    Path file = directory().resolve(FILE);
    if (!Files.isReadable(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Json.readStored(Files.readAllBytes(file), FORMAT, LocalServer.class));
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          file + " can't be read (" + e.getMessage() + "); name a server with --admin",
          e);
    }
  }

  /** False with a site's own certificate, whose issuer also signs certificates for hosts outside the cluster. */
  boolean trustsOnlyItsCluster() {
    try {
      return Files.isSameFile(Path.of(authorityFile), directory().resolve("authority.pem"));
    } catch (IOException e) {
      return false;
    }
  }

  public byte[] encode() {
    return Json.stored(FORMAT, this);
  }

  public AdminClient connect() {
    return AdminClient.at(address, AdminOption.read(Path.of(tokenFile)), authorityFile);
  }
}
