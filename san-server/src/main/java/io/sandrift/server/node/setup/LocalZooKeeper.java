package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.Ensemble;
import java.nio.file.Path;

/**
 * Runs the embedded ZooKeeper of a data directory without its storage server, so that several
 * servers on this machine can share it. They connect with {@link ZooKeeperAccess#flagsForEmbedded}.
 */
public final class LocalZooKeeper implements AutoCloseable {

  private final EmbeddedZooKeeper server;
  private final Ensemble ensemble;

  private LocalZooKeeper(EmbeddedZooKeeper server, Ensemble ensemble) {
    this.server = server;
    this.ensemble = ensemble;
  }

  /**
   * Starts ZooKeeper on any free loopback port.
   *
   * @param dataDir must exist; the caller ensures that no other process runs its ZooKeeper
   */
  public static LocalZooKeeper start(Path dataDir) throws SetupException {
    EmbeddedZooKeeper server =
        EmbeddedZooKeeper.start(dataDir.toAbsolutePath().resolve("zookeeper"), 0);
    try {
      return new LocalZooKeeper(
          server,
          ZooKeeperAccess.ofEmbedded(
              server.connectString(), dataDir.resolve(ZooKeeperAccess.PASSWORD_FILE)));
    } catch (SetupException e) {
      server.close();
      throw e;
    }
  }

  /** The connection settings for this process. */
  public Ensemble ensemble() {
    return ensemble;
  }

  @Override
  public void close() {
    server.close();
  }
}
