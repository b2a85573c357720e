package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;

/**
 * Synchronises a machine with the cluster's {@link ClusterEndpoints} record. It publishes the
 * machine's names and profile, and updates the local state and certificates when the record
 * changes. Safe for all threads.
 */
final class ClusterEndpointsSync {
  private final ClusterDirectory directory;
  private final MachineProfile profile;
  private final MachineKeys keys;
  private final ZnodeTable<ClusterEndpoints> table;
  private volatile MachineState state;
  private Set<String> permittedNames = Set.of();

  ClusterEndpointsSync(
      ClusterDirectory directory,
      MachineState state,
      MachineProfile profile,
      MachineKeys keys,
      CuratorFramework zookeeper) {
    this.directory = directory;
    this.state = state;
    this.profile = profile;
    this.keys = keys;
    this.table = ClusterEndpoints.table(zookeeper);
  }

  /** The machine's state, with the newest shared addresses. */
  MachineState state() {
    return state;
  }

  /** Blocks on ZooKeeper. No rotation may be running. */
  synchronized void follow(Roster roster) throws IOException, GeneralSecurityException {

    ClusterEndpoints own = ClusterEndpoints.of(directory, state);
    ClusterEndpoints site = table.read(ClusterEndpoints.KEY).orElse(own);
    if (!site.with(state, profile).equals(site)) {
      site =
          table
              .update(
                  ClusterEndpoints.KEY,
                  found -> Optional.of(found.orElse(own).with(state, profile)))
              .orElseThrow();
    }
    if (!site.cluster().equals(state.cluster())) {
      MachineState next = state.with(site.cluster()).at(MachineState.Stage.MEMBER);
      keys.renewIfDue(next);
      directory.save(next);
      state = next;
    }
    if (site.dashboard().isEmpty()) {
      Files.deleteIfExists(directory.dashboardCertificate());
    } else if (!site.dashboard().equals(own.dashboard())) {
      directory.write(directory.dashboardCertificate(), site.dashboard());
    }
    Set<String> names = site.allNames(roster);
    if (!names.equals(permittedNames)) {
      keys.constrainAuthorityTo(names);
      permittedNames = names;
    }
  }

  /**
   * A rotation replaces the authority, perhaps by one that an older version made without limits.
   */
  synchronized void forgetAuthority() {
    permittedNames = Set.of();
  }
}
