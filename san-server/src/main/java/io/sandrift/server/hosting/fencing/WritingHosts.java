package io.sandrift.server.hosting.fencing;

import static io.sandrift.load.ensemble.ZnodeRequests.code;
import static io.sandrift.load.ensemble.ZnodeRequests.send;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Records in ZooKeeper which hosts have written to each volume of a lineage (a volume with its
 * snapshots and clones), and how many losses of unflushed writes each host has been told of. Hosts
 * are identified by their initiator names, so this also covers one that changes its ISID, or had no
 * session during a loss. A volume's znode keeps only its newest hosts.
 *
 * <p>Safe for all threads; nothing here blocks. Changes that arrive while a batch is being written
 * share the next batch.
 */
final class WritingHosts {
  private static final int FORMAT = 1;
  static final int MAX_HOSTS = 512;
  private static final int MAX_WAITING = 10_000;
  private static final int ATTEMPTS = 120;
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

  /**
   * @param hosts the losses that each knows of, the oldest host first
   */
  private record Stored(Map<String, Long> hosts) {}

  /**
   * @param isTold false if the change is only to add a host that is missing
   */
  private record Change(String path, String host, long losses, boolean isTold) {}

  private final CuratorFramework zookeeper;
  private final VolumeId lineage;

  /** Guarded by this, like the next field. */
  private final List<Change> waiting = new ArrayList<>();

  private boolean isBatchInProgress;

  WritingHosts(CuratorFramework zookeeper, VolumeId lineage) {
    this.zookeeper = zookeeper;
    this.lineage = lineage;
  }

  /** The znode of one volume of a lineage. */
  static String path(VolumeId lineage, NexusScope scope) {
    return path(lineage) + "/hosts" + scope.suffix();
  }

  static String path(VolumeId lineage) {
    return ZnodeTree.WRITERS.path() + "/" + lineage;
  }

  /** Whether the nexus's host has written, and knows of fewer losses. The caller has synced. */
  CompletableFuture<Boolean> isBehind(String nexus, long losses) {
    return LoginZnodes.ask(zookeeper.getData(), path(lineage, NexusScope.ofName(nexus)))
        .thenApply(read -> decode(read).getOrDefault(host(nexus), losses) < losses);
  }

  /** Adds the nexus's host, unless it is there. */
  void add(String nexus, long losses) {
    change(nexus, losses, false);
  }

  void noteNotified(String nexus, long losses) {
    change(nexus, losses, true);
  }

  private void change(String nexus, long losses, boolean isTold) {
    synchronized (this) {
      if (waiting.size() < MAX_WAITING) {
        waiting.add(
            new Change(path(lineage, NexusScope.ofName(nexus)), host(nexus), losses, isTold));
      }
      if (isBatchInProgress) {
        return;
      }
      isBatchInProgress = true;
    }
    nextBatch();
  }

  private void nextBatch() {
    List<Change> changes = takeChangesOfOneVolume();
    if (!changes.isEmpty()) {
      attempt(changes, ATTEMPTS);
    }
  }

  private synchronized List<Change> takeChangesOfOneVolume() {
    isBatchInProgress = !waiting.isEmpty();
    String path = isBatchInProgress ? waiting.get(0).path() : "";
    List<Change> taken = waiting.stream().filter(change -> change.path().equals(path)).toList();
    waiting.removeIf(change -> change.path().equals(path));
    return taken;
  }

  private void attempt(List<Change> changes, int left) {
    String path = changes.get(0).path();
    LoginZnodes.ask(zookeeper.getData(), path)
        .thenCompose(
            read -> {
              Map<String, Long> hosts = changed(decode(read), changes);
              return hosts.equals(decode(read)) ? completedFuture(true) : write(path, read, hosts);
            })
        .whenComplete(
            (isWritten, failure) -> {
              if ((failure == null && isWritten)
                  || left == 1
                  || zookeeper.getState() != CuratorFrameworkState.STARTED) {
                nextBatch();
              } else if (failure == null) {
                attempt(changes, left - 1);
              } else {
                AFTER_PAUSE.execute(() -> attempt(changes, left - 1));
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private static Map<String, Long> changed(Map<String, Long> found, List<Change> changes) {
    Map<String, Long> hosts = new LinkedHashMap<>(found);
    for (Change change : changes) {
      hosts.merge(
          change.host(),
          change.losses(),
          (before, now) -> change.isTold() ? Math.max(before, now) : before);
    }
    List<String> names = List.copyOf(hosts.keySet());
    names.subList(0, Math.max(0, names.size() - MAX_HOSTS)).forEach(hosts::remove);
    return hosts;
  }

  private CompletableFuture<Boolean> write(
      String path, CuratorEvent read, Map<String, Long> hosts) {
    return send(
            () ->
                read.getStat() == null
                    ? zookeeper.create().creatingParentsIfNeeded()
                    : zookeeper.setData().withVersion(read.getStat().getVersion()),
            path,
            Json.stored(FORMAT, new Stored(hosts)))
        .thenApply(written -> code(written) == Code.OK);
  }

  /** A record that can't be read must not make every flush fail. */
  private static Map<String, Long> decode(CuratorEvent read) {
    try {
      return read.getStat() == null
          ? Map.of()
          : Json.readStored(read.getData(), FORMAT, Stored.class).hosts();
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** A short name for the nexus's initiator. */
  private static String host(String nexus) {
    int isid = nexus.indexOf(",i,0x");
    return NexusEpochZnodes.name(isid < 0 ? nexus : nexus.substring(0, isid));
  }
}
