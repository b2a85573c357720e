package io.sandrift.deploy.server;

import io.sandrift.load.task.Daemons;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.starvation.ThreadPriorities;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.Running;
import io.sandrift.server.node.StartupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Node} as the main work of a process, and prints its startup banner. On SIGTERM or
 * Ctrl-C it shuts the server down gracefully, and halts the JVM if that takes longer than {@code
 * shutdown.timeout}.
 */
public final class ServerProcess {

  private static final Logger log = LoggerFactory.getLogger(ServerProcess.class);

  private static final int MAX_IN_BANNER = 100;

  private final NodeSettings settings;
  private final PrintWriter out;
  private final Node node;
  private final Greeting greeting;

  /** The banner's volumes that may come online only after it was printed. Guarded by this. */
  private final Set<VolumeId> inBanner = new HashSet<>();

  /** Volumes are announced once the portals are open; null before. Guarded by this. */
  private @Nullable Running running;

  /**
   * @param out where the banner and the volumes' lines go
   */
  public ServerProcess(NodeSettings settings, String version, PrintWriter out) {
    this(settings, version, out, new DefaultGreeting(settings, version));
  }

  /** With a custom startup greeting. */
  public ServerProcess(NodeSettings settings, String version, PrintWriter out, Greeting greeting) {
    this.settings = settings;
    this.out = out;
    this.node = new Node(settings, version, this::announceVolume);
    this.greeting = greeting;
  }

  /** The startup banner of a server, and related hooks. */
  public interface Greeting {

    /** The lines of the banner. */
    List<String> banner(Running running);

    /** Where a volume can be mounted. */
    List<String> urls(Running running, Volume volume);

    /** The process is about to stop; may block for a while. */
    default void beforeStop() {}
  }

  /** The default banner, of a server that runs as its own command. */
  private record DefaultGreeting(NodeSettings settings, String version) implements Greeting {

    @Override
    public List<String> banner(Running running) {
      boolean isTls = !settings.get(ServerSettings.ADMIN_TLS_CERTIFICATE).isEmpty();
      boolean inside = settings.get(ServerSettings.ZOOKEEPER_CONNECT).isEmpty();
      return List.of(
          "Sandrift " + version + " server '" + running.self().id() + "' is ready",
          "  portals    " + String.join(", ", running.self().portals()),
          "  peers      " + peers(running),
          "  admin API  http" + (isTls ? "s" : "") + "://" + running.self().admin() + "/v1",
          "  ZooKeeper  " + running.zookeeper() + (inside ? " (inside)" : ""),
          "  data       "
              + Path.of(settings.get(ServerSettings.DATA_DIR)).toAbsolutePath().normalize());
    }

    private static String peers(Running running) {
      String listening = running.peers().toString();
      String told = running.self().peer();
      return listening.equals(told) ? told : listening + ", for others " + told;
    }

    @Override
    public List<String> urls(Running running, Volume volume) {
      return running.volumes().served(volume.id()).urls();
    }
  }

  /** The work between startup and the banner. */
  @FunctionalInterface
  public interface Preparation {
    void prepare(Running running);
  }

  /**
   * Starts the server and waits for the end of the process.
   *
   * @throws CommandFailure if it can't start
   */
  public void run(Preparation preparation) {
    Runtime.getRuntime().addShutdownHook(Daemons.named("stop", 1).newThread(this::stop));
    Running started;
    try {
      started = node.start();
    } catch (StartupException e) {
      log.debug("Not started", e);
      throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()), e);
    }
    ThreadPriorities.watch(new Worker("priorities"));
    preparation.prepare(started);
    banner(started);
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized void banner(Running started) {
    List<Volume> volumes = volumesOf(started);
    greeting.banner(started).forEach(out::println);
    running = started;
    for (Volume volume : volumes.subList(0, Math.min(MAX_IN_BANNER, volumes.size()))) {
      inBanner.add(volume.id());
      print(started, volume);
    }
    if (volumes.size() > MAX_IN_BANNER) {
      out.println(
          "  and " + (volumes.size() - MAX_IN_BANNER) + " more; 'sandrift volume list' shows them");
      out.flush();
    }
  }

  /** The server already serves, so an outage of ZooKeeper only shortens the banner. */
  private static List<Volume> volumesOf(Running started) {
    try {
      return started.catalog().list().stream()
          .filter(volume -> !volume.isDeleted() && !volume.isBeingCopied())
          .toList();
    } catch (CatalogException e) {
      log.warn("The banner lacks the volumes: {}", e.getMessage());
      return List.of();
    }
  }

  /** A volume came online, which happens once. */
  private synchronized void announceVolume(Volume volume) {
    Running now = running;
    if (now != null && !inBanner.remove(volume.id())) {
      print(now, volume);
    }
  }

  /** One line for a volume that can be mounted; it ends in the volume's URL. */
  private void print(Running now, Volume volume) {
    for (String url : greeting.urls(now, volume)) {
      out.println(
          "  volume     " + volume.name() + " (" + new ByteSize(volume.sizeBytes()) + ")  " + url);
    }
    out.flush();
  }

  /**
   * Runs as the JVM's shutdown hook. After an orderly stop the process ends with 0, also when a
   * signal caused it.
   */
  private void stop() {
    boolean started;
    synchronized (this) {
      started = running != null;
    }
    greeting.beforeStop();
    Duration limit = settings.get(ServerSettings.SHUTDOWN_TIMEOUT);
    Thread closing = Daemons.start("close", node::close);
    try {
      closing.join(limit.toMillis());
      if (closing.isAlive()) {
        log.error("Not stopped within shutdown.timeout, {}; ending the process anyway", limit);
        Runtime.getRuntime().halt(ExitCode.FAILURE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (started || node.isWaiting()) {
      log.info("Stopped");
      Runtime.getRuntime().halt(ExitCode.OK);
    }
  }
}
