package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.task.Worker;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.Running;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/**
 * A server inside the test's process that keeps its ports across restarts, and whose start may wait
 * for a recovery.
 */
public final class RestartableNode implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(10_000 + (int) (ProcessHandle.current().pid() % 90) * 100);

  public final Path data;
  private final String id;
  private final String zookeeper;
  public final String admin = "127.0.0.1:" + freePort();
  public final String portal = "127.0.0.1:" + freePort();
  private final SettingsReader settings = new SettingsReader();
  private Node node;
  private CompletableFuture<Running> started;

  /**
   * @param zookeeper empty for the embedded one
   */
  public RestartableNode(Path data, String id, String zookeeper) throws IOException {
    this.data = data;
    this.id = id;
    this.zookeeper = zookeeper;
  }

  /** Below the ephemeral ports, which any socket may take while this server is down. */
  public static int freePort() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = NEXT_PORT.getAndIncrement();
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException e) {
        if (attempt == 100) {
          throw e;
        }
      }
    }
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
                .flag(ServerSettings.STORE_DISKS, disks().toString())
                .flag(ServerSettings.PORTALS, portal)
                .flag(ServerSettings.ADMIN_ADDRESS, admin)
                .flag(ServerSettings.PEER_ADDRESS, "127.0.0.1:0")
                .flag(ServerSettings.ACCESS_OPEN, "true")
                .flag(ServerSettings.ZOOKEEPER_CONNECT, zookeeper)
                .flag(ServerSettings.ZOOKEEPER_SESSION_TIMEOUT, "6s")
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
    started.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  public void start() throws Exception {
    launch();
    awaitStarted();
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
          .atMost(LIMIT)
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

  /** Whether a command of qemu-io succeeds. */
  public boolean qemu(String volume, String command) throws Exception {
    return runQemu(volume, command).exitCode() == 0;
  }

  public String qemuOutput(String volume, String command) throws Exception {
    return runQemu(volume, command).output();
  }

  private Tool.Result runQemu(String volume, String command) throws Exception {
    return Tool.run(LIMIT, "qemu-io", "-f", "raw", "-c", command, url(volume));
  }

  /** Waits until a volume's first 4 MiB can be read, and hold that byte. */
  public void awaitData(String volume, int pattern) {
    waitFor(
        () ->
            assertThat(qemu(volume, "read -P " + pattern + " 0 4M"))
                .as(
                    () ->
                        volume
                            + " holds "
                            + pattern
                            + "\n"
                            + run("volume map " + volume + " --partitions"))
                .isTrue());
  }

  @Override
  public void close() {
    if (node != null) {
      node.close();
    }
  }
}
