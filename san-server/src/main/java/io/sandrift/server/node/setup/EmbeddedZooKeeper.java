package io.sandrift.server.node.setup;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.apache.zookeeper.server.embedded.ExitHandler;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single-member ZooKeeper inside this process, for a server without an ensemble. It listens on
 * loopback only, has no admin server or four-letter words, and syncs its transactions to disk.
 * Started and closed by the node's thread.
 *
 * <p>ZooKeeper stops when it can't write, as on a full disk. The thread {@code zookeeper-inside}
 * restarts it in place once there is free space.
 */
public final class EmbeddedZooKeeper implements AutoCloseable {

  private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private static final Logger log = LoggerFactory.getLogger(EmbeddedZooKeeper.class);

  private final Path directory;
  private final int port;
  private final Worker thread;

  /** Guarded by this. */
  private ZooKeeperServerEmbedded server;

  /** Guarded by this. */
  private boolean isClosed;

  private EmbeddedZooKeeper(Path directory, int port, ZooKeeperServerEmbedded server) {
    this.thread = new Worker("zookeeper-inside");
    this.directory = directory;
    this.port = port;
    this.server = server;
  }

  /**
   * Starts it.
   *
   * @param directory where it keeps its data; made if missing
   * @param port 0 for any free one
   * @throws SetupException if the port is taken, or its data can't be read
   */
  public static EmbeddedZooKeeper start(Path directory, int port) throws SetupException {
    if (Files.isRegularFile(directory)) {
      throw new SetupException(
          "data directory "
              + directory.getParent()
              + " belongs to a cluster, and its server can't run alone; set cluster.dir to this machine's, and check that this user can read it. If that is lost, use 'sandrift cluster join'");
    }
    ZooKeeperServerEmbedded server = run(directory, port);
    EmbeddedZooKeeper started = new EmbeddedZooKeeper(directory, portOf(server), server);
    started.thread.every(CHECK_INTERVAL, started::restartIfStopped);
    return started;
  }

  private static ZooKeeperServerEmbedded run(Path directory, int port) throws SetupException {
    Properties configuration = new Properties();
    configuration.setProperty("dataDir", directory.resolve("data").toString());
    configuration.setProperty("clientPort", Integer.toString(port));
    configuration.setProperty("clientPortAddress", "127.0.0.1");
    configuration.setProperty("tickTime", "1000");
    configuration.setProperty("minSessionTimeout", "2000");
    configuration.setProperty("maxSessionTimeout", "120000");
    configuration.setProperty("maxClientCnxns", "0");
    configuration.setProperty("admin.enableServer", "false");
    configuration.setProperty("4lw.commands.whitelist", "none");
    configuration.setProperty("autopurge.snapRetainCount", "3");
    // A mirror of many volumes with many snapshots writes over a gigabyte of log in an hour.
    configuration.setProperty("autopurge.purgeInterval", "1");
    configuration.setProperty("snapSizeLimitInKb", "262144");
    // The log grows in steps of 64 MiB otherwise; a catalog needs a few hundred KiB.
    System.setProperty("zookeeper.preAllocSize", "1024");
    // It has few clients, and handing their requests to further threads costs more than reading
    // them.
    System.setProperty("zookeeper.nio.numWorkerThreads", "0");
    try {
      requireFree(port);
      PrivateFile.createDirectory(directory);
      removeOldConfigurations(directory);
      ZooKeeperServerEmbedded server =
          ZooKeeperServerEmbedded.builder()
              .baseDir(directory)
              .configuration(configuration)
              .exitHandler(ExitHandler.LOG_ONLY)
              .build();
      try {
        server.start(START_TIMEOUT.toMillis());
      } catch (Exception e) {
        server.close();
        throw e;
      }
      return server;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SetupException("interrupted while the ZooKeeper inside started", e);
    } catch (Exception e) {
      throw new SetupException(
          "the ZooKeeper inside couldn't start on 127.0.0.1:"
              + port
              + " with its data in "
              + directory
              + " ("
              + e
              + "); if the port is taken, choose another zookeeper.embedded-port, 0 is any free"
              + " one",
          e);
    }
  }

  /**
   * ZooKeeper writes its configuration into a new file at each start, and leaves the old ones
   * there.
   */
  private static void removeOldConfigurations(Path directory) throws IOException {
    try (DirectoryStream<Path> old =
        Files.newDirectoryStream(directory, "zookeeper.configuration*.properties")) {
      for (Path file : old) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** ZooKeeper itself notices a taken port only by never becoming ready. */
  private static void requireFree(int port) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }
  }

  private static int portOf(ZooKeeperServerEmbedded server) throws SetupException {
    try {
      return server.getClientPort();
    } catch (Exception e) {
      server.close();
      throw new SetupException("the ZooKeeper inside doesn't tell its port: " + e, e);
    }
  }

  /** Starts it again if it has ended. */
  private synchronized void restartIfStopped() {
    if (isClosed || isListening()) {
      return;
    }
    try {
      DataDirectory.requireFree(directory, directory.toFile().getUsableSpace());
      server.close();
      server = run(directory, port);
      log.info("The embedded ZooKeeper had stopped, and was restarted");
    } catch (SetupException | RuntimeException e) {
      FaultHandler.reportIfBug("Restarting the embedded ZooKeeper", e);
      log.debug("The ZooKeeper inside can't run yet", e);
    }
  }

  private boolean isListening() {
    try {
      requireFree(port);
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  /** Where clients connect: {@code 127.0.0.1:port}. */
  public String connectString() {
    return "127.0.0.1:" + port;
  }

  /** Stops it. May be called twice. */
  @Override
  public void close() {
    thread.finish();
    synchronized (this) {
      isClosed = true;
      server.close();
    }
  }
}
