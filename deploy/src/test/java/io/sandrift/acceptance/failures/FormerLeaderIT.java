package io.sandrift.acceptance.failures;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.CuttableProxy;
import io.sandrift.load.Ports;
import io.sandrift.server.block.ValidLogins;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryUntilElapsed;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * ZooKeeper's leader is replaced, and doesn't know it yet, as after a pause of its machine. Here
 * its followers' links stall, and its own timeout is much longer than theirs.
 */
@Tag("S8")
@Tag("long")
class FormerLeaderIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String NEXUS = "iqn.2026-11.org.example:host,i,0x801234000001";
  private static final int TICK_MILLIS = 3000;

  /** Of two new members, the one with the higher id is elected. */
  private static final int FIRST_LEADER = 3;

  private final int[] quorumPorts = {Ports.next(), Ports.next(), Ports.next()};
  private final int[] electionPorts = {Ports.next(), Ports.next(), Ports.next()};
  private final List<AutoCloseable> running = new ArrayList<>();

  @TempDir Path data;

  @AfterEach
  void stop() throws Exception {
    while (!running.isEmpty()) {
      running.remove(running.size() - 1).close();
    }
  }

  @Test
  void aFormerLeaderDoesNotBringARevokedLoginBack() throws Exception {
    CuttableProxy toLeader = new CuttableProxy(quorumPorts[FIRST_LEADER - 1]);
    running.add(toLeader);
    System.setProperty("zookeeper.admin.enableServer", "false");
    QuorumPeer leader = start(FIRST_LEADER, quorumPorts[FIRST_LEADER - 1], 100);
    QuorumPeer follower = start(2, toLeader.port(), 1);
    awaitServing(follower);
    awaitServing(start(1, toLeader.port(), 1));
    NexusEpochZnodes primary = new NexusEpochZnodes(clientOf(leader), "a", id -> List.of());
    LineageSpec volume = volume();
    long epoch = primary.take(volume, NEXUS).get(TIMEOUT.toSeconds(), SECONDS);

    toLeader.stall("");
    long term = follower.getCurrentEpoch();
    await().atMost(TIMEOUT).until(() -> follower.getCurrentEpoch() > term);
    revokeLogins(clientOf(follower), volume);
    CompletableFuture<ValidLogins> logins = primary.logins(volume);
    await()
        .atMost(TIMEOUT)
        .until(() -> logins.isDone() || leader.getActiveServer().getInProcess() > 0);
    toLeader.repair();

    assertThat(logins.get(TIMEOUT.toSeconds(), SECONDS).allows(NEXUS, epoch)).isFalse();
  }

  private static void revokeLogins(CuratorFramework zookeeper, LineageSpec volume)
      throws Exception {
    String parent = NexusEpochZnodes.path(volume.id());
    for (String login : zookeeper.getChildren().forPath(parent)) {
      zookeeper.delete().forPath(parent + "/" + login);
    }
  }

  /**
   * @param leaderPort where this member reaches the first leader
   * @param syncTicks how long this member waits for the others
   */
  private QuorumPeer start(int id, int leaderPort, int syncTicks) throws Exception {
    Map<Long, QuorumServer> members = new HashMap<>();
    for (int member = 1; member <= 3; member++) {
      int quorumPort = member == FIRST_LEADER ? leaderPort : quorumPorts[member - 1];
      members.put(
          (long) member,
          new QuorumServer(member, loopback(quorumPort), loopback(electionPorts[member - 1])));
    }
    Path directory = Files.createDirectory(data.resolve("member-" + id));
    QuorumPeer peer =
        new QuorumPeer(
            members,
            directory.toFile(),
            directory.toFile(),
            3,
            id,
            TICK_MILLIS,
            2,
            syncTicks,
            2,
            ServerCnxnFactory.createFactory(loopback(Ports.next()), 10));
    peer.initialize();
    peer.start();
    running.add(peer::shutdown);
    return peer;
  }

  private static void awaitServing(QuorumPeer peer) {
    await()
        .atMost(TIMEOUT)
        .until(() -> peer.getActiveServer() != null && peer.getActiveServer().isRunning());
  }

  private CuratorFramework clientOf(QuorumPeer member) {
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString("127.0.0.1:" + member.getClientPort())
            .ensembleTracker(false)
            .retryPolicy(new RetryUntilElapsed((int) TIMEOUT.toMillis(), 100))
            .build();
    client.start();
    running.add(client);
    return client;
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress("127.0.0.1", port);
  }

  private static LineageSpec volume() {
    VolumeName name = new VolumeName("demo");
    return new LineageSpec(
        VolumeId.random(), name, name, false, 1 << 30, 1 << 20, 1, 1, 1, "", Locality.STRIPED);
  }
}
