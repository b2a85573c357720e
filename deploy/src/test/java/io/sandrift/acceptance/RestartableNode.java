package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.Ports;
import io.sandrift.load.task.Worker;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.Running;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/**
 * A server inside the test's process that keeps its ports across restarts, and whose start may wait
 * for a recovery.
 */
public final class RestartableNode implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  public final Path data;
  private final String id;
  private final String zookeeper;
  public final String admin = Ports.nextAddress();
  public final String portal = Ports.nextAddress();
  private final SettingsReader settings;
  private Node node;
  private CompletableFuture<Running> started;

  /**
   * @param zookeeper empty for the embedded one
   */
  public RestartableNode(Path data, String id, String zookeeper) throws IOException {
    this(data, id, zookeeper, new SettingsReader().flag(ServerSettings.ACCESS_OPEN, "true"));
    with(ServerSettings.STORE_DISKS, disks().toString());
  }

  /** Starts the single server "one" with its own ZooKeeper, and otherwise only these settings. */
  public static RestartableNode startAlone(Path data, SettingsReader settings) throws Exception {
    RestartableNode server = new RestartableNode(data, "one", "", settings);
    server.start();
    return server;
  }

  private RestartableNode(Path data, String id, String zookeeper, SettingsReader settings) {
    this.settings = settings;
    this.data = data;
    this.id = id;
    this.zookeeper = zookeeper;
  }

  public RestartableNode with(Setting<?> setting, String value) {
    settings.flag(setting, value);
    return this;
  }

  /** Begins a start, and doesn't wait for it. */
  public void launch() throws Exception {

    Node next =
        new Node(
            settings
                .flag(ServerSettings.DATA_DIR, data.toString())
                .flag(ServerSettings.SERVER_ID, id)
                .flag(ServerSettings.PORTALS, portal)
                .flag(ServerSettings.ADMIN_ADDRESS, admin)
                .flag(ServerSettings.PEER_ADDRESS, "127.0.0.1:0")
                .flag(ServerSettings.ZOOKEEPER_CONNECT, zookeeper)
                .unlessGiven(ServerSettings.ADMIN_REQUIRE_TOKEN, "false", "the test harness")
                .conclude(),
            "test",
            volume -> {});
    node = next;
    try (Worker thread = new Worker("start-" + id)) {
      CountDownLatch begun = new CountDownLatch(1);
      started =
          thread.submit(
              () -> {
                begun.countDown();
                return next.start();
              });
      begun.await();
    }
  }

  /** The directory below which this server's disks are. */
  public Path disks() {
    return data.resolveSibling(data.getFileName() + "-disks");
  }

  public String url(String volume) {
    return "iscsi://" + portal + "/" + VolumeName.TARGET_PREFIX + volume + "/0";
  }

  public void awaitStarted() throws Exception {
    started.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  public void start() throws Exception {
    launch();
    awaitStarted();
  }

  /** Starts servers side by side, and waits until each knows all. */
  public static void startAll(RestartableNode... servers) throws Exception {
    for (RestartableNode server : servers) {
      server.launch();
    }
    for (RestartableNode server : servers) {
      server.awaitStarted();
    }
    for (RestartableNode server : servers) {
      server.waitFor(
          () ->
              assertThat(server.started.join().members().get())
                  .hasSizeGreaterThanOrEqualTo(servers.length));
    }
  }

  /**
   * Stops this server, and returns once the others keep serving without it. After {@link #close} it
   * can be back before they notice, and their sets from before the stop would pass for whole.
   */
  public void stop() {
    close();
    awaitGone(this);
  }

  /** As {@link #stop}, at a moment when the others have all of this server's replicated data. */
  public void stopSpare() throws Exception {
    stopSpare(this::stop);
  }

  /**
   * The same with another way to stop. A disk's drain, or a busy machine, may take another copy out
   * of its set at any time. Then this server starts again, and lets that copy catch up first.
   */
  public void stopSpare(Runnable stop) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try (InSyncSets before = new InSyncSets(zookeeper)) {
        before.awaitAllWhole();
      }
      stop.run();
      try (InSyncSets after = new InSyncSets(zookeeper)) {
        if (!after.hasALastCopy(id)) {
          return;
        }
      }
      assertThat(attempt).as("the stops that left %s alone in a set", id).isLessThan(5);
      start();
    }
  }

  /** Waits until the running servers have taken one that is off out of their sets. */
  public void awaitGone(RestartableNode off) {
    try (InSyncSets sets = new InSyncSets(zookeeper)) {
      sets.awaitGone(off.id);
    }
  }

  /** Stops servers side by side. */
  public static void closeAll(RestartableNode... servers) {
    Arrays.stream(servers)
        .map(server -> CompletableFuture.runAsync(server::close, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Waits until a volume has all its copies in sync. */
  public void awaitWhole(String volume) {
    try (InSyncSets sets = new InSyncSets(zookeeper)) {
      sets.awaitWhole(volume, admin);
    }
  }

  public String run(String command) {
    return run(0, command);
  }

  public String run(int exitCode, String command) {
    return Sandrift.runHere(admin, exitCode, command);
  }

  /** Repeats a command until it succeeds and prints that. */
  public void eventually(String command, String pattern) {
    waitFor(() -> assertThat(run(command)).containsPattern(pattern));
  }

  /** Fails at once if the start has failed, and prints all threads' stacks at the deadline. */
  private void waitFor(ThrowingRunnable assertion) {
    try {
      await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(250))
          .failFast((ThrowingRunnable) () -> started.getNow(null))
          .untilAsserted(assertion);
    } catch (ConditionTimeoutException e) {
      Thread.getAllStackTraces()
          .forEach((thread, stack) -> System.err.println(thread + " " + Arrays.toString(stack)));
      throw e;
    }
  }

  public TestVolume volume(String name) {
    return new TestVolume(url(name));
  }

  /** Waits until a volume's first 4 MiB can be read, and hold that byte. */
  public void awaitData(String volume, int pattern) {
    waitFor(
        () ->
            assertThatCode(() -> volume(volume).assertHolds(pattern, 0, 4 * TestVolume.MIB))
                .as(() -> run("volume map " + volume + " --partitions"))
                .doesNotThrowAnyException());
  }

  @Override
  public void close() {
    if (node != null) {
      node.close();
    }
  }
}
