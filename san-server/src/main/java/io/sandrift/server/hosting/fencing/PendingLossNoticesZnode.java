package io.sandrift.server.hosting.fencing;

import static io.sandrift.load.ensemble.ZnodeRequests.expecting;
import static io.sandrift.load.ensemble.ZnodeRequests.send;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.PendingLossNotices;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;

/**
 * Stores in ZooKeeper which nexuses (iSCSI session identities) must still be told that unflushed
 * writes were lost; see {@link PendingLossNotices}. {@link WritingHosts} covers the hosts that this
 * list misses.
 *
 * <p>There is one list for each lineage (a volume with its snapshots and clones), with one name on
 * each line. It is stored as the data of the parent of the lineage's nexus znodes. Earlier versions
 * leave those data empty, and don't read them.
 */
public final class PendingLossNoticesZnode implements PendingLossNotices {

  /** Keeps the znode well below ZooKeeper's limit of 1 MB. */
  private static final int MAX_NEXUSES = 8192;

  private static final int ATTEMPTS = 20;
  private static final long TIMEOUT_SECONDS = 5;

  private final CuratorFramework zookeeper;
  private final VolumeId lineage;
  private final WritingHosts writers;

  public PendingLossNoticesZnode(CuratorFramework zookeeper, VolumeId lineage) {
    this.zookeeper = zookeeper;
    this.lineage = lineage;
    this.writers = new WritingHosts(zookeeper, lineage);
  }

  @Override
  public CompletableFuture<?> addAll() {
    return QuorumSync.send(zookeeper)
        .thenCompose(synced -> LoginZnodes.ask(zookeeper.getChildren(), path()))
        .thenCompose(
            list ->
                list.getStat() == null
                    ? completedFuture(list)
                    : write(list.getChildren().stream().limit(MAX_NEXUSES), -1))
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public CompletableFuture<Boolean> isInheritedBy(String nexus, long losses) {
    return QuorumSync.send(zookeeper)
        .thenCompose(synced -> LoginZnodes.ask(zookeeper.getData(), path()))
        .thenCompose(
            pending ->
                names(pending).contains(NexusEpochZnodes.name(nexus))
                    ? replacesALogin(nexus)
                    : completedFuture(false))
        .thenCompose(isListed -> isListed ? completedFuture(true) : writers.isBehind(nexus, losses))
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private CompletableFuture<Boolean> replacesALogin(String nexus) {
    return LoginZnodes.ask(zookeeper.checkExists(), NexusEpochZnodes.path(lineage, nexus))
        .thenApply(
            login -> {
              Stat stat = login.getStat();
              boolean replaces = stat != null && stat.getVersion() > 0;
              if (!replaces) {
                unlist(NexusEpochZnodes.name(nexus), ATTEMPTS);
              }
              return replaces;
            });
  }

  @Override
  public void noteWriter(String nexus, long losses) {
    writers.add(nexus, losses);
  }

  @Override
  public void remove(String nexus, long losses) {
    writers.noteNotified(nexus, losses);
    unlist(NexusEpochZnodes.name(nexus), ATTEMPTS);
  }

  private void unlist(String name, int attempts) {
    LoginZnodes.ask(zookeeper.getData(), path())
        .thenCompose(
            pending ->
                names(pending).contains(name)
                    ? write(
                        names(pending).stream().filter(other -> !other.equals(name)),
                        pending.getStat().getVersion())
                    : completedFuture(pending))
        .whenComplete(
            (written, failure) -> {
              if (failure != null && attempts > 1) {
                unlist(name, attempts - 1);
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private CompletableFuture<CuratorEvent> write(Stream<String> names, int version) {
    byte[] data = names.collect(Collectors.joining("\n")).getBytes(US_ASCII);
    return send(() -> zookeeper.setData().withVersion(version), path(), data)
        .thenApply(expecting(Code.OK, Code.NONODE));
  }

  private static List<String> names(CuratorEvent read) {
    return read.getData() == null
        ? List.of()
        : new String(read.getData(), US_ASCII).lines().toList();
  }

  private String path() {
    return NexusEpochZnodes.path(lineage);
  }
}
