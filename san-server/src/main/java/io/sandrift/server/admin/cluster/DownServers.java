package io.sandrift.server.admin.cluster;

import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.redundancy.ServerRemovalMessages;
import io.sandrift.volume.space.Fullness.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;

/**
 * Answers queries about servers that have run in the cluster but are down, that is, not registered
 * in ZooKeeper: whether a server is down, and which replicas it holds. Safe for all threads that
 * may block.
 */
public final class DownServers {

  /** Longer than ZooKeeper's usual session timeout. */
  private static final Duration DEREGISTRATION_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final CuratorFramework zookeeper;
  private final ServerStatus status;
  private final RedundancyQuery redundancies;
  private final UsageQuery usageQuery;

  public DownServers(
      CuratorFramework zookeeper,
      ServerStatus status,
      RedundancyQuery redundancies,
      UsageQuery usageQuery) {
    this.zookeeper = zookeeper;
    this.status = status;
    this.redundancies = redundancies;
    this.usageQuery = usageQuery;
  }

  boolean isGone(ServerId server) {
    return status.members().stream().noneMatch(member -> member.id().equals(server));
  }

  Set<ServerId> running() {
    return status.members().stream().map(Member::id).collect(Collectors.toSet());
  }

  /** Whether it has ever run in this cluster. */
  boolean isKnown(ServerId server) {
    try {
      return replicasAt(server) > 0
          || zookeeper.checkExists().forPath(DeletionMarks.SERVERS + "/" + server) != null;
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw new UnavailableException(
          "the cluster's servers can't be read (" + e + "); " + ZnodeRequests.advice(), e);
    }
  }

  /** Doesn't ask ZooKeeper. */
  boolean holdsCopies(String id) {
    try {
      return replicasAt(new ServerId(id)) > 0;
    } catch (IllegalArgumentException noId) {
      return false;
    }
  }

  long replicasAt(ServerId server) {
    return redundancies.replicasAt(server);
  }

  /**
   * Waits while a server is registered but doesn't answer, since ZooKeeper lists a dead server for
   * a while.
   *
   * @return false if the server is still registered and silent
   */
  boolean awaitGoneOrAnswering(ServerId server) {
    long end = System.nanoTime() + DEREGISTRATION_TIMEOUT.toNanos();
    while (!isGone(server) && !redundancies.poll(List.of()).answering().contains(server)) {
      if (System.nanoTime() - end >= 0 || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  /** The state of a server's replicas for its removal. The server may be running. */
  ServerRemovalMessages removalOf(ServerId server) {
    redundancies.catchUp();
    return new ServerRemovalMessages(server, redundancies.all());
  }

  /** The servers that have little free space for copies. */
  Set<ServerId> nearlyFull() {
    return usageQuery
        .spaceAt(status.members().stream().map(Member::id).toList())
        .entrySet()
        .stream()
        .filter(each -> each.getValue().fullness().isAbove(Level.NEARLY_FULL))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
