package io.sandrift.acceptance;

import io.sandrift.acceptance.RunningCluster.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Three servers behind a group portal, whose disks and links can fail. The first and the third rely
 * on leases, the second doesn't; all time limits are the defaults.
 */
public record FragileCluster(
    RunningCluster running,
    Map<String, FaultyDisk> disks,
    GroupAddress group,
    ReplicaInspector copies)
    implements AutoCloseable {

  /** Java flags that make a server log its replicas' roles. */
  public static final List<String> LOG_ROLES =
      List.of("-Dlogback.configurationFile=logback-roles.xml");

  private static final int SERVERS = 3;

  public static FragileCluster start(Path directory) throws Exception {
    Path home = Files.createDirectories(directory).toRealPath();
    Path library = FaultyDisk.compile(home);
    Map<String, FaultyDisk> disks = new HashMap<>();
    for (int i = 1; i <= SERVERS; i++) {
      disks.put("server-" + i, new FaultyDisk(library, home.resolve("server-" + i)));
    }
    GroupAddress group = new GroupAddress(home);
    Function<String, Map<String, String>> environment =
        id -> {
          Map<String, String> variables = new HashMap<>(disks.get(id).environment());
          variables.putAll(group.environment(id));
          variables.put("SANDRIFT_REPLICATION_LEASE", id.equals("server-2") ? "off" : "on");
          return variables;
        };
    RunningCluster running = RunningCluster.startCuttable(LOG_ROLES, environment, SERVERS, home);
    return new FragileCluster(running, disks, group, new ReplicaInspector(running));
  }

  public List<Server> servers() {
    return running.servers();
  }

  public FaultyDisk disk(Server server) {
    return disks.get(server.id());
  }

  /**
   * @param isSilent true to withhold the bytes silently, false to close the connections
   */
  public void cutFromPeers(Server server, boolean isSilent) {
    for (Server other : others(server)) {
      if (isSilent) {
        running.stallLink(number(server), number(other));
      } else {
        running.cutLink(number(server), number(other));
      }
    }
  }

  public void cutFromZooKeeper(Server server, boolean isSilent) {
    CuttableProxy way = running.wayToZooKeeper(number(server));
    if (isSilent) {
      way.stall("");
    } else {
      way.cut();
    }
  }

  public void reconnect(Server server) {
    running.wayToZooKeeper(number(server)).repair();
    others(server).forEach(other -> running.repairLink(number(server), number(other)));
  }

  public List<Server> others(Server server) {
    return servers().stream().filter(other -> other != server).toList();
  }

  private int number(Server server) {
    return servers().indexOf(server) + 1;
  }

  @Override
  public void close() throws Exception {
    try (running;
        group;
        copies) {
      running.killAll();
    }
  }
}
