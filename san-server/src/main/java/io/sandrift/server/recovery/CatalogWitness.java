package io.sandrift.server.recovery;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Lets a witness (a machine that runs a ZooKeeper member but no storage server) confirm that
 * ZooKeeper wasn't restored from a backup, just as a storage server that has kept running can. It
 * remembers the {@link CheckedServers}, the list of servers that have compared their disks with
 * ZooKeeper, and puts them back when a rebooted server resets the list. It runs in the process of a
 * ZooKeeper member. A restored ZooKeeper leader can still replace that member's data. This class
 * detects that from the counters that the servers increment in ZooKeeper, which are then lower than
 * before.
 *
 * <p>Blocks on ZooKeeper. For one thread.
 */
public final class CatalogWitness {

  /** Time for a reboot. It is granted only if the others have no quorum without this witness. */
  static final Duration LONGEST_WAIT = Duration.ofMinutes(30);

  private final CuratorFramework zookeeper;
  private final ServerId name;
  private final LongSupplier nanoTime;
  private @Nullable CheckedServers checked;
  private ClusterIdentity identity = ClusterIdentity.NONE;
  private Map<ServerId, Long> counters = Map.of();
  private long lastRegistration;
  private long confirmsUntil;

  public CatalogWitness(CuratorFramework zookeeper, ServerId name, LongSupplier nanoTime) {
    this.zookeeper = zookeeper;
    this.name = name;
    this.nanoTime = nanoTime;
  }

  /**
   * To be called every few seconds while ZooKeeper answers.
   *
   * @param isNeeded whether the other running voters have no majority without this one
   */
  public void poll(boolean isNeeded) {
    long session = ZnodeTrees.session(zookeeper);
    ClusterIdentity found = ClusterIdentity.read(zookeeper);
    Stat servers =
        Znodes.find(zookeeper, Membership.SERVERS).map(ChildData::getStat).orElseGet(Stat::new);
    Map<ServerId, Long> foundCounters = ServerCounter.readAll(zookeeper, found).counters();
    long now = nanoTime.getAsLong();
    if (now - confirmsUntil > 0
        || !found.equals(identity)
        || servers.getPzxid() < lastRegistration
        || counters.entrySet().stream()
            .anyMatch(known -> foundCounters.getOrDefault(known.getKey(), 0L) < known.getValue())) {
      checked = null;
    }
    if (checked != null) {
      checked.witness(true, session);
    } else if (servers.getNumChildren() > 0) {
      // The list may be a restored one. Running servers put back what they know.
      CheckedServers anew = new CheckedServers(zookeeper, name, nanoTime);
      anew.witness(false, session);
      checked = anew;
    }
    identity = found;
    counters = foundCounters;
    lastRegistration = servers.getPzxid();
    confirmsUntil = now + (isNeeded ? LONGEST_WAIT : CheckedServers.LONGEST_ABSENCE).toNanos();
  }
}
