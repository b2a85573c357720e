package io.sandrift.acceptance.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.InSyncSets;
import io.sandrift.acceptance.Metrics;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Ports;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.ServerSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.curator.test.TestingServer;
import org.awaitility.core.ConditionFactory;
import picocli.CommandLine;

/**
 * Three servers with two added disks each, and a ZooKeeper, inside the test's process. Their
 * directories can be copied, and put back later. For one thread.
 */
final class RestorableCluster implements AutoCloseable {
  static final List<String> SERVERS = List.of("a", "b", "c");

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Path directory;
  private final List<RestartableNode> nodes = new ArrayList<>();
  private final List<RestartableNode> running = new ArrayList<>();
  private final Initiator host = new Initiator(InitiatorOptions.DEFAULT);

  /** Building it takes longer than most commands do. */
  private final CommandLine commands = io.sandrift.deploy.Sandrift.commandLine(Map.of());

  private TestingServer zookeeper;
  private int turn;

  RestorableCluster(Path directory) {
    this.directory = directory;
  }

  void open(boolean hasLeases) throws Exception {
    startZooKeeper(Ports.next());
    for (String id : SERVERS) {
      nodes.add(
          new RestartableNode(directory.resolve(id), id, zookeeper.getConnectString())
              .with(ServerSettings.STORE_IO_THREADS, "2")
              .with(ServerSettings.VOLUME_KEEP_OPEN, "0")
              .with(ServerSettings.VOLUME_CLOSE_AFTER, "1s")
              .with(ServerSettings.REPLICATION_LEASE, hasLeases ? "on" : "off"));
    }
    startAll();
    for (String id : SERVERS) {
      Path d1 = Files.createDirectories(node(id).disks().resolve("d1"));
      Path d2 = Files.createDirectories(node(id).disks().resolve("d2"));
      run("disk add --directory --server " + id + " " + d1 + " " + d2);
      run("disk drain --no-wait " + id + ":data-dir");
    }
  }

  /** Repeats a command until it succeeds, since a server may refuse it just after a start. */
  String run(String command) {
    StringWriter out = new StringWriter();
    patiently()
        .untilAsserted(
            () -> {
              out.getBuffer().setLength(0);
              StringWriter errors = new StringWriter();
              int exitCode =
                  commands
                      .setOut(new PrintWriter(out))
                      .setErr(new PrintWriter(errors))
                      .execute((command + " --admin " + next().admin).split(" ", -1));
              if (exitCode != 0) {
                System.out.print(directory.getFileName() + " repeats " + command + ": " + errors);
              }
              assertThat(exitCode).as("%s:%n%s%s", command, out, errors).isZero();
            });
    return out.toString();
  }

  JsonNode json(String command) throws IOException {
    return Json.MAPPER.readTree(run(command + " -o json"));
  }

  void eventually(String command, String pattern) {
    patiently().untilAsserted(() -> assertThat(run(command)).containsPattern(pattern));
  }

  /** Repeats only the login: a read or write that fails is a fault. */
  BlockDevice logIn(String target) {
    return patiently()
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> host.open(DeviceUrl.parse("iscsi://" + next().portal + "/" + target + "/0")),
            Objects::nonNull);
  }

  /** Waits until no data would be lost with one server, not even those in the trash. */
  void awaitAllInSync() {
    try (InSyncSets sets = new InSyncSets(zookeeper.getConnectString())) {
      sets.awaitAllWhole();
    }
  }

  /** Stops a server whose data the others have. They don't miss it while the volumes are closed. */
  void stopSpare(String id) throws Exception {
    running.remove(node(id));
    node(id).stopSpare(node(id)::close);
  }

  /** A server that stops then stays in its sets, since it has nothing to hand over. */
  void awaitAllClosed() {
    for (RestartableNode node : running) {
      patiently()
          .atMost(TIMEOUT.multipliedBy(3))
          .untilAsserted(
              () -> assertThat(Metrics.sum(node.admin, "sandrift_volumes_open")).isZero());
    }
  }

  void start(String id) throws Exception {
    node(id).start();
    running.add(node(id));
  }

  void stopAll() throws IOException {
    running.clear();
    RestartableNode.closeAll(nodes.toArray(RestartableNode[]::new));
    zookeeper.close();
  }

  /** Begins to start everything after {@link #stopAll}. */
  void launchAll() throws Exception {
    startZooKeeper(zookeeper.getPort());
    launchServers();
  }

  void awaitStarted() throws Exception {
    for (RestartableNode node : nodes) {
      node.awaitStarted();
    }
  }

  /** Copies a server's data directory and disks, in place of the last copy. */
  void save(String id) throws Exception {
    save(node(id).data);
    save(node(id).disks());
  }

  void saveZooKeeper() throws Exception {
    save(directory.resolve("zookeeper"));
  }

  void restore(String id) throws Exception {
    restore(node(id).data, saved(node(id).data));
    restore(node(id).disks(), saved(node(id).disks()));
  }

  void restoreDisk(String id, String disk) throws Exception {
    restore(node(id).disks().resolve(disk), saved(node(id).disks()).resolve(disk));
  }

  void restoreZooKeeper() throws Exception {
    restore(directory.resolve("zookeeper"), saved(directory.resolve("zookeeper")));
  }

  @Override
  public void close() throws IOException {
    host.close();
    if (zookeeper != null) {
      stopAll();
    }
  }

  private void startAll() throws Exception {
    launchServers();
    awaitStarted();
  }

  private void launchServers() throws Exception {
    for (RestartableNode node : nodes) {
      node.launch();
      running.add(node);
    }
  }

  private void startZooKeeper(int port) throws Exception {
    zookeeper = TestZooKeeper.startOn(directory.resolve("zookeeper"), port);
  }

  private static void save(Path original) throws Exception {
    restore(saved(original), original);
  }

  private static Path saved(Path original) {
    return original.resolveSibling(original.getFileName() + "-saved");
  }

  private static void restore(Path replaced, Path copy) throws Exception {
    Tool.run(TIMEOUT, "rm", "-rf", replaced.toString()).expectSuccess();
    TestDisks.copy(copy, replaced);
  }

  private RestartableNode node(String id) {
    return nodes.get(SERVERS.indexOf(id));
  }

  /** The servers take turns, so that each must know what was done at the others. */
  private RestartableNode next() {
    return running.get(turn++ % running.size());
  }

  private static ConditionFactory patiently() {
    return await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100));
  }
}
