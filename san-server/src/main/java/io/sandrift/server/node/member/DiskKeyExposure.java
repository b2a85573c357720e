package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import org.apache.curator.framework.CuratorFramework;

/**
 * The record of how many machines had left the cluster when a disk key was made. A machine that has
 * left since then knows that key. It has a znode of its own, since release 0.8 would drop a new
 * field of the {@link DiskKeyRotation}. The methods block.
 *
 * @param newKey the key's fingerprint
 */
public record DiskKeyExposure(String newKey, int departures) {
  private static final String KEY = "disk-key-exposure";

  /**
   * Notes that the machines which have left so far don't know a rotation's key, or are harmless.
   *
   * @param roster as read before the key was made, or before the administrator's consent was used
   */
  public static void note(CuratorFramework zookeeper, DiskKeyRotation rotation, Roster roster) {
    table(zookeeper)
        .put(KEY, new DiskKeyExposure(rotation.newKey(), RevokedMachines.departures(roster)));
  }

  /**
   * Whether a machine that has left, or was reinstalled, may know a rotation's key. Without a
   * record, any former machine may.
   */
  public static boolean isPossible(
      CuratorFramework zookeeper, DiskKeyRotation rotation, Roster roster) {
    return RevokedMachines.departures(roster)
        > table(zookeeper)
            .read(KEY)
            .filter(record -> record.newKey.equals(rotation.newKey()))
            .map(DiskKeyExposure::departures)
            .orElse(0);
  }

  private static ZnodeTable<DiskKeyExposure> table(CuratorFramework zookeeper) {
    return RosterZnodes.table(zookeeper, KEY, DiskKeyExposure.class);
  }
}
