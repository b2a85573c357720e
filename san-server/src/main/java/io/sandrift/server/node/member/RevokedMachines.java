package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import org.apache.curator.framework.CuratorFramework;

/**
 * The record of how many machines had left the cluster when its certificate authority was last
 * replaced. A machine that has left since then still has a valid certificate, with which it could
 * read a new disk key from ZooKeeper. The methods block.
 */
public record RevokedMachines(int count) {
  private static final String KEY = "revoked";

  /**
   * Notes that a rotation of the authority has begun.
   *
   * @param roster as read before it began
   */
  public static void note(CuratorFramework zookeeper, Roster roster) {
    table(zookeeper).put(KEY, new RevokedMachines(departures(roster)));
  }

  /** Whether the authority was replaced after the last machine left, or was reinstalled. */
  public static boolean includeAllFormer(CuratorFramework zookeeper, Roster roster) {
    return departures(roster) <= table(zookeeper).read(KEY).map(RevokedMachines::count).orElse(0);
  }

  /** Machines are numbered from one, and no number is used twice. */
  static int departures(Roster roster) {
    return roster.nextNumber() - 1 - roster.machines().size();
  }

  private static ZnodeTable<RevokedMachines> table(CuratorFramework zookeeper) {
    return RosterZnodes.table(zookeeper, KEY, RevokedMachines.class);
  }
}
