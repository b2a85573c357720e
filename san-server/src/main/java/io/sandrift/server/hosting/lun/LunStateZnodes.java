package io.sandrift.server.hosting.lun;

import static io.sandrift.load.ensemble.ZnodeRequests.code;
import static io.sandrift.load.ensemble.ZnodeRequests.send;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;

/**
 * Stores the logical units' shared SCSI state in ZooKeeper, and reads the cluster's members from
 * there.
 *
 * <p>The state is in the znode {@code unit}, or {@code unit-<number>} for a snapshot, beneath the
 * volume's znode, so that it is deleted with the volume. ZooKeeper acknowledges a write once a
 * majority of its members has it on disk, which is what APTPL requires. Timestamps are ZooKeeper
 * transaction ids.
 */
final class LunStateZnodes implements LunStateStore, ClusterMembers {

  /** Curator tries again within this; then the outcome is unknown. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  private final CuratorFramework zookeeper;
  private final Duration answerTimeout;

  LunStateZnodes(CuratorFramework zookeeper) {
    this(zookeeper, ANSWER_TIMEOUT);
  }

  LunStateZnodes(CuratorFramework zookeeper, Duration answerTimeout) {
    this.zookeeper = zookeeper;
    this.answerTimeout = answerTimeout;
  }

  @Override
  public CompletableFuture<Optional<Entry>> read(LunName name) {
    String path = path(name);
    return sync()
        .thenCompose(synced -> inTime(send(zookeeper::getData, path)))
        .thenApply(
            event -> {
              if (code(event) == Code.NONODE) {
                return Optional.empty();
              }
              expectOk(event);
              return Optional.of(new Entry(event.getData(), event.getStat().getMzxid()));
            });
  }

  /** A revision is one more than the znode's version. */
  @Override
  public CompletableFuture<Boolean> compareAndSet(LunName name, long revision, byte[] content) {
    String path = path(name);
    CompletableFuture<CuratorEvent> written =
        send(
            () ->
                revision == 0
                    ? zookeeper.create()
                    : zookeeper.setData().withVersion(Math.toIntExact(revision - 1)),
            path,
            content);
    return inTime(written)
        .thenApply(
            event ->
                switch (code(event)) {
                  case OK -> true;
                  case BADVERSION, NODEEXISTS, NONODE -> false;
                  default -> throw failure(event);
                });
  }

  @Override
  public CompletableFuture<Map<ServerId, Long>> list() {
    return sync()
        .thenCompose(synced -> inTime(send(zookeeper::getChildren, Membership.SERVERS)))
        .thenCompose(
            event -> {
              if (code(event) == Code.NONODE) {
                return CompletableFuture.completedFuture(Map.of());
              }
              expectOk(event);
              Map<ServerId, Long> members = new ConcurrentHashMap<>();
              List<CompletableFuture<Void>> all = new ArrayList<>();
              for (String child : event.getChildren()) {
                ServerId id = new ServerId(child);
                all.add(
                    stat(id)
                        .thenAccept(
                            stat -> stat.ifPresent(found -> members.put(id, found.getCzxid()))));
              }
              return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                  .thenApply(done -> Map.copyOf(members));
            });
  }

  @Override
  public CompletableFuture<Optional<Long>> find(ServerId server) {
    return sync().thenCompose(synced -> stat(server)).thenApply(stat -> stat.map(Stat::getCzxid));
  }

  private CompletableFuture<Optional<Stat>> stat(ServerId server) {
    return inTime(send(zookeeper::checkExists, Membership.SERVERS + "/" + server))
        .thenApply(
            event -> {
              if (code(event) == Code.NONODE) {
                return Optional.empty();
              }
              expectOk(event);
              return Optional.ofNullable(event.getStat());
            });
  }

  private CompletableFuture<Void> sync() {
    return inTime(
        QuorumSync.send(zookeeper)
            .exceptionally(
                failure -> {
                  throw new LunSyncException("ZooKeeper", failure);
                }));
  }

  private <T> CompletableFuture<T> inTime(CompletableFuture<T> answer) {
    return answer.orTimeout(answerTimeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static void expectOk(CuratorEvent event) {
    if (code(event) != Code.OK) {
      throw failure(event);
    }
  }

  private static LunSyncException failure(CuratorEvent event) {
    return new LunSyncException(
        "ZooKeeper at " + event.getPath(), KeeperException.create(code(event)));
  }

  private static String path(LunName name) {
    return ZooKeeperVolumeCatalog.unitPath(name.volume(), name.point());
  }
}
