package io.sandrift.acceptance;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Three servers with the default settings, which all test classes of one process share. Starting
 * servers takes longer than most tests do.
 *
 * <p>It is for tests that break nothing: they stop no server, change no setting of the cluster, and
 * give what they create a name of their own, as from {@link #uniqueName}.
 *
 * <pre>
 * &#64;RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();
 * </pre>
 */
public final class SharedCluster implements BeforeAllCallback {
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static Path directory;
  private static RunningCluster cluster;

  /** Ends the servers after the process's last test. JUnit loads it as a service. */
  public static final class Shutdown implements LauncherSessionListener {
    @Override
    public void launcherSessionClosed(LauncherSession session) {
      try {
        stop();
      } catch (Exception e) {
        throw new IllegalStateException("the shared cluster in " + directory + " remains", e);
      }
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    start();
  }

  public RunningCluster running() {
    return cluster;
  }

  /** A name that no other test has, such as {@code db-7}. */
  public String uniqueName(String prefix) {
    return prefix + "-" + NAMES.incrementAndGet();
  }

  /** Creates a volume of 4 MiB with two copies, and returns its name. */
  public String newVolume() throws Exception {
    String name = uniqueName("db");
    cluster.createVolume(name, 4 * TestVolume.MIB, 4);
    return name;
  }

  /** A host's view of a volume through server 1, 2 or 3. */
  public TestVolume volume(int server, String name) {
    return new TestVolume(cluster.server(server).url(name));
  }

  /** Waits until a new volume can be mounted, and checks that its first bytes have that value. */
  public void awaitData(String name, int value, int length) throws IOException {
    TestVolume volume = volume(1, name);
    await(name + " can be mounted")
        .atMost(Sandrift.DEADLINE)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> volume.read(0, 512));
    volume.assertHolds(value, 0, length);
  }

  /** Runs a command that must succeed, and returns its output. */
  public String run(String format, Object... values) {
    return Sandrift.runHere(cluster.liveAdmin(), 0, format.formatted(values));
  }

  /** Repeats a command until it succeeds, and its output has the pattern. */
  public void eventually(String command, String pattern) {
    cluster.awaitOutput(command, pattern, Sandrift.DEADLINE);
  }

  private static synchronized void start() throws Exception {
    if (cluster == null) {
      directory = Files.createTempDirectory("shared-cluster");
      cluster = RunningCluster.start(3, directory);
      for (RunningCluster.Server server : cluster.servers()) {
        await(server.id() + " knows all servers")
            .atMost(Sandrift.DEADLINE)
            .until(
                () -> Sandrift.runHere(server.admin(), 0, "server list"),
                list -> list.matches("(?s).*server-1.*server-2.*server-3.*"));
      }
    }
  }

  private static synchronized void stop() throws IOException, InterruptedException {
    if (cluster != null) {
      cluster.killAll();
      cluster.close();
      cluster = null;
      FaultyDisk.delete(directory);
    }
  }
}
