package io.sandrift.server.recovery;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mirrors the catalog in ZooKeeper into this server's {@link CatalogFile}, and keeps enough of it
 * in memory to compare the two. A disk that can't be written causes no exception here: {@link
 * #failure} reports it until a later {@link #replace} succeeds. Changed by one thread; blocks on
 * the disk.
 */
final class CatalogCopy {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogCopy.class);

  /**
   * The newest change that the copy has. A ZooKeeper that has it has all earlier ones too.
   *
   * @param path the znode that was written, or whose child was created or deleted
   */
  record Newest(String path, long zxid) {
    static final Newest NONE = new Newest(Ensemble.ROOT, 0);
  }

  private final CatalogFile file;
  private final Map<String, Long> zxids = new HashMap<>();
  private ClusterIdentity identity = ClusterIdentity.NONE;
  private long zxid;
  private volatile @Nullable IOException failure;
  private volatile Newest newest = Newest.NONE;

  CatalogCopy(CatalogFile file) throws IOException {
    this.file = file;
    remember(file.read());
  }

  /** What this copy and the store know, for a disk whose counter has that identity. */
  CatalogComparison.Disk facts(UUID dataId, ClusterIdentity ofCounter, boolean hasStoredVolumes) {
    boolean isUsed =
        hasStoredVolumes
            || zxids.keySet().stream()
                .anyMatch(path -> path.startsWith(ZooKeeperVolumeCatalog.VOLUMES + "/"));
    return identity.equals(ofCounter) || ofCounter.equals(ClusterIdentity.NONE)
        ? new CatalogComparison.Disk(dataId, identity, isUsed, zxid, zxids)
        : new CatalogComparison.Disk(dataId, ofCounter, isUsed, 0, Map.of());
  }

  /** Safe for all threads. */
  Newest newest() {
    return newest;
  }

  /** Takes note of znodes that were just read. */
  void see(List<ChildData> found) {
    for (ChildData znode : found) {
      if (SavedCatalog.lastChange(znode.getStat()) > newest.zxid()) {
        newest = new Newest(znode.getPath(), SavedCatalog.lastChange(znode.getStat()));
      }
    }
  }

  Optional<IOException> failure() {
    return Optional.ofNullable(failure);
  }

  void replace(SavedCatalog whole) {
    zxids.clear();
    zxid = 0;
    remember(whole);
    try {
      file.write(whole);
      failure = null;
    } catch (IOException e) {
      failed(e);
    }
  }

  /**
   * Saves what was read of some paths.
   *
   * @param found those of them that exist
   */
  void update(Collection<String> paths, List<ChildData> found) {
    see(found);
    Set<String> gone = new HashSet<>(paths);
    found.forEach(znode -> gone.remove(znode.getPath()));
    gone.retainAll(zxids.keySet());
    SavedCatalog change = SavedCatalog.of(identity, found, List.copyOf(gone));
    if (!gone.isEmpty() || change.zxid() > zxid || found.stream().anyMatch(this::hasChanged)) {
      add(change);
    }
  }

  private boolean hasChanged(ChildData znode) {
    return znode.getStat().getMzxid() != zxids.getOrDefault(znode.getPath(), 0L);
  }

  void add(SavedCatalog change) {
    remember(change);
    try {
      if (failure == null) {
        file.add(change);
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  private void remember(SavedCatalog change) {
    identity = change.identity();
    zxid = Math.max(zxid, change.zxid());
    change.removed().forEach(zxids::remove);
    change.znodes().values().forEach(znode -> zxids.put(znode.path(), znode.zxid()));
  }

  private void failed(IOException cause) {
    if (failure == null) {
      LOG.warn("This server's copy of the catalog can't be written: {}", cause.toString());
    }
    failure = cause;
  }
}
