package io.sandrift.load.ensemble.roster;

import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/**
 * Reads and writes in ZooKeeper the cluster's list of machines, the status of the running members,
 * and the ensemble's configuration. Thread-safe. Every method blocks, and throws {@link
 * RosterException} if ZooKeeper doesn't answer.
 */
public final class RosterZnodes {

  public static final String PARENT = ZnodeTree.ENSEMBLE.path();

  private static final String ROSTER = "roster";
  private static final String RUNNING = PARENT + "/running";
  private static final int FORMAT = 1;

  private final CuratorFramework zookeeper;
  private final ZnodeTable<Roster> table;

  public RosterZnodes(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.table = table(zookeeper, ROSTER, Roster.class);
  }

  /** Another record that is kept beside the roster. */
  public static <T> ZnodeTable<T> table(CuratorFramework zookeeper, String key, Class<T> type) {
    return ZnodeTable.single(
        zookeeper, PARENT, key, ZnodeTable.Format.json(FORMAT, type, RosterException::new));
  }

  /** Returns empty for an ensemble that Sandrift doesn't run. */
  public Optional<EnsembleState> read() {
    return table.read(ROSTER).map(roster -> callZooKeeper(() -> stateWith(roster)));
  }

  private EnsembleState stateWith(Roster roster) throws Exception {
    String configuration = new String(zookeeper.getConfig().forEnsemble(), StandardCharsets.UTF_8);
    long version =
        configuration
            .lines()
            .filter(line -> line.startsWith("version="))
            .mapToLong(line -> Long.parseLong(line.substring("version=".length()), 16))
            .findFirst()
            .orElse(0);
    Map<Integer, MemberStatus> running = new HashMap<>();
    for (Machine machine : roster.machines()) {
      try {
        byte[] data = zookeeper.getData().forPath(RUNNING + "/" + machine.number());
        running.put(machine.number(), Json.readStored(data, FORMAT, MemberStatus.class));
      } catch (KeeperException.NoNodeException e) {
        // The member is down.
      }
    }
    return new EnsembleState(roster, QuorumMember.parse(configuration), version, running);
  }

  /** Creates the roster, unless there is one. */
  public void createRoster(Machine founder) {
    table.create(ROSTER, Roster.of(founder));
  }

  /**
   * @param change may be called again, also with its own result
   */
  public Optional<Roster> update(UnaryOperator<Roster> change) {
    return table.update(ROSTER, roster -> roster.map(change));
  }

  /** Shows a member as running, for as long as this session lasts. */
  public void announce(int number, MemberStatus presence) {
    String path = RUNNING + "/" + number;
    byte[] data = Json.stored(FORMAT, presence);
    callZooKeeper(
        () -> {
          try {
            Stat stat = new Stat();
            byte[] before = zookeeper.getData().storingStatIn(stat).forPath(path);
            long session = zookeeper.getZookeeperClient().getZooKeeper().getSessionId();
            if (stat.getEphemeralOwner() == session) {
              return Arrays.equals(before, data) || zookeeper.setData().forPath(path, data) != null;
            }
            // It belongs to the member's previous process.
            zookeeper.delete().forPath(path);
          } catch (KeeperException.NoNodeException e) {
            // It is created below.
          }
          zookeeper
              .create()
              .creatingParentsIfNeeded()
              .withMode(CreateMode.EPHEMERAL)
              .forPath(path, data);
          return true;
        });
  }

  /** Shows a member as down. One that runs announces itself again within a second. */
  public void withdraw(int number) {
    callZooKeeper(() -> zookeeper.delete().quietly().forPath(RUNNING + "/" + number));
  }

  /**
   * Replaces the configuration. ZooKeeper 3.9 takes only whole lists of members without a plain
   * client port.
   *
   * @return false if it has changed since that version, or the new voters don't follow yet
   */
  public boolean reconfigure(List<QuorumMember> seats, long version) {
    return callZooKeeper(
        () -> {
          try {
            zookeeper
                .reconfig()
                .withNewMembers(seats.stream().map(QuorumMember::line).toList())
                .fromConfig(version)
                .forEnsemble();
            return true;
          } catch (KeeperException.BadVersionException
              | KeeperException.ReconfigInProgress
              | KeeperException.NewConfigNoQuorum e) {
            return false;
          }
        });
  }

  private static <T> T callZooKeeper(Callable<T> request) {
    try {
      return request.call();
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw new RosterException(
          "ZooKeeper doesn't answer (" + e + "); check that most of its voters run, then repeat",
          e);
    }
  }
}
