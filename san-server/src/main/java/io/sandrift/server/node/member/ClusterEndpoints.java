package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.curator.framework.CuratorFramework;

/**
 * The ZooKeeper record of how users reach the cluster: its shared addresses, each machine's names
 * and addresses, and the dashboard's certificate. Each member adds its own machine's part.
 *
 * @param names what each machine's certificate is for, by the machine's name
 * @param dashboard the administrator's own certificate and key, in PEM; empty if none
 * @param profiles by the machine's name
 */
public record ClusterEndpoints(
    MachineState.Cluster cluster,
    Map<String, List<String>> names,
    String dashboard,
    Map<String, MachineProfile> profiles) {
  public static final String KEY = "site";

  /** Older versions store no profiles. */
  public ClusterEndpoints {
    profiles = Objects.requireNonNullElse(profiles, Map.of());
  }

  public static ZnodeTable<ClusterEndpoints> table(CuratorFramework zookeeper) {
    return RosterZnodes.table(zookeeper, KEY, ClusterEndpoints.class);
  }

  /** What one machine knows, for a ZooKeeper that has no record yet. */
  public static ClusterEndpoints of(ClusterDirectory directory, MachineState state)
      throws IOException {
    Path file = directory.dashboardCertificate();
    return new ClusterEndpoints(
        state.cluster(), Map.of(), Files.exists(file) ? Files.readString(file) : "", Map.of());
  }

  ClusterEndpoints with(MachineState state, MachineProfile profile) {
    Map<String, MachineProfile> allProfiles = new TreeMap<>(profiles);
    allProfiles.put(state.machine().name(), profile);
    Map<String, List<String>> all = new TreeMap<>(names);
    all.put(state.machine().name(), state.names());
    return new ClusterEndpoints(
        state.cluster().revision() > cluster.revision() ? state.cluster() : cluster,
        all,
        dashboard,
        allProfiles);
  }

  public ClusterEndpoints withDashboard(String pem) {
    return new ClusterEndpoints(cluster, names, pem, profiles);
  }

  public MachineProfile profileOf(Machine machine) {
    return profiles.getOrDefault(machine.name(), MachineProfile.UNKNOWN);
  }

  /**
   * Returns all names that the certificate authority's name constraints must permit. A machine of
   * an older version reports no names.
   */
  public Set<String> allNames(Roster roster) {
    Set<String> all = new TreeSet<>(cluster.names());
    for (Machine each : roster.machines()) {
      all.addAll(List.of(each.name(), each.address()));
      all.addAll(names.getOrDefault(each.name(), List.of()));
    }
    return all;
  }

  @Override
  public String toString() {
    return "the site of " + names.keySet();
  }
}
