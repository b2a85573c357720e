package io.sandrift.server.admin.volumes;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.lineage.Lineages;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;

/**
 * Enforces the quota on the total size of a user's volumes. A lock in ZooKeeper serializes the
 * checks across all servers, so calls block.
 */
public final class Quotas {

  private static final String LOCKS = ZnodeTree.QUOTA_LOCKS.path() + "/";
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

  private final CuratorFramework zookeeper;
  private final VolumeCatalog catalog;
  private final Lineages lineages;

  public Quotas(CuratorFramework zookeeper, VolumeCatalog catalog) {
    this.zookeeper = zookeeper;
    this.catalog = catalog;
    this.lineages = new Lineages(zookeeper, InstantSource.system());
  }

  /** The sizes of the scope's volumes, added up. */
  long usedBytes(Scope scope) {
    return counted(scope).mapToLong(Volume::sizeBytes).sum();
  }

  /**
   * Makes a change that creates or grows a volume, if the caller's quota allows it.
   *
   * @param sizeBytes the volume's size afterwards
   * @throws Problem 403 if the quota would be exceeded
   */
  <T> T within(Caller caller, VolumeName name, long sizeBytes, Supplier<T> change) {
    Scope scope = caller.scope();
    if (scope == null || scope.quotaBytes() == 0) {
      return change.get();
    }
    InterProcessMutex lock = new InterProcessMutex(zookeeper, LOCKS + scope.prefix());
    if (!Znodes.withZooKeeper(
        "lock the quota", () -> lock.acquire(LOCK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))) {
      throw new Problem(503, "other requests of this user are ahead; repeat in a moment");
    }
    try {
      requireWithinQuota(scope, name, sizeBytes);
      return change.get();
    } finally {
      Znodes.withZooKeeper(
          "unlock the quota",
          () -> {
            lock.release();
            return true;
          });
    }
  }

  private void requireWithinQuota(Scope scope, VolumeName name, long sizeBytes) {
    List<Volume> volumes = counted(scope).toList();
    long used = volumes.stream().mapToLong(Volume::sizeBytes).sum();
    long more =
        sizeBytes
            - volumes.stream()
                .filter(each -> each.name().equals(name))
                .mapToLong(Volume::sizeBytes)
                .sum();
    if (more > 0 && more > scope.quotaBytes() - used) {
      throw new Problem(
          403,
          "quota-exceeded",
          "volume '%s' needs %s more, and volumes named '%s...' have %s of their quota of %s; delete some, or have an admin raise it with 'sandrift user quota'"
              .formatted(
                  name,
                  new ByteSize(more),
                  scope.prefix(),
                  new ByteSize(used),
                  new ByteSize(scope.quotaBytes())));
    }
  }

  private Stream<Volume> counted(Scope scope) {
    return catalog.list().stream()
        .filter(volume -> !volume.isUnusable())
        .filter(volume -> scope.contains(volume.name().value()))
        .filter(volume -> !volume.isDeleted() || hasRequestedSnapshots(volume));
  }

  /** A platform doesn't know the snapshots of schedules and backups, so it couldn't free them. */
  private boolean hasRequestedSnapshots(Volume volume) {
    return lineages.read(volume.lineage()).snapshotsOf(volume.id()).stream()
        .anyMatch(point -> point.schedule().isEmpty());
  }
}
