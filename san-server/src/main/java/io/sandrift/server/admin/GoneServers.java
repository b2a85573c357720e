package io.sandrift.server.admin;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;

/**
 * Servers that the cluster knows and that aren't registered. Safe for all threads that may wait.
 */
public final class GoneServers {

  private final CuratorFramework zookeeper;
  private final ServerStatus status;
  private final Redundancies redundancies;

  public GoneServers(CuratorFramework zookeeper, ServerStatus status, Redundancies redundancies) {
    this.zookeeper = zookeeper;
    this.status = status;
    this.redundancies = redundancies;
  }

  boolean isGone(ServerId server) {
    return status.members().stream().noneMatch(member -> member.id().equals(server));
  }

  /** Whether it has ever run in this cluster. */
  boolean isKnown(ServerId server) {
    try {
      return replicasAt(server) > 0
          || zookeeper.checkExists().forPath(DeletionMarks.SERVERS + "/" + server) != null;
    } catch (Exception e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new CatalogException(
          "the cluster's servers can't be read (" + e + "); check that ZooKeeper runs", e);
    }
  }

  long replicasAt(ServerId server) {
    return redundancies.replicasAt(server);
  }

  /** Why its copies can't be made anew from others, and what to do; empty if they can. */
  Optional<String> obstacle(ServerId server) {
    redundancies.catchUp();
    List<Redundancy> volumes =
        redundancies.all().stream().filter(each -> each.away().contains(server)).toList();
    List<VolumeName> lost =
        Redundancy.names(
            volumes,
            each ->
                each.unreachable().stream()
                    .anyMatch(partition -> partition.entry().replicas().contains(server)));
    if (!lost.isEmpty()) {
      return Optional.of(
          "%s isn't running, and no running server has all the data of %s; start it, or give them up by 'sandrift volume recover' or 'sandrift volume delete'"
              .formatted(server, Words.listed(lost)));
    }
    List<VolumeName> cramped = Redundancy.names(volumes, each -> !each.hasEnoughServers());
    if (!cramped.isEmpty()) {
      return Optional.of(
          "too few servers are left for the replicas of "
              + Words.listed(cramped)
              + "; add a server, or ask for fewer by 'sandrift volume replicas'");
    }
    return Optional.empty();
  }
}
