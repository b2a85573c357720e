package io.sandrift.server.hosting;

import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes lineages (a volume with its snapshots and clones) at this server, and frees a
 * lineage's data when its last volume is deleted.
 *
 * <p>Runs on {@link CatalogFollower}'s thread; blocks on ZooKeeper. While that thread waits for an
 * {@link OpeningQueue}'s batch, {@link #wake} runs in parallel for different lineages.
 */
final class LineageLifecycle {

  private static final Logger log = LoggerFactory.getLogger(LineageLifecycle.class);

  /** Minimum open time, so that the caller can start using the lineage. */
  private static final Duration MIN_OPEN_TIME = Duration.ofSeconds(1);

  private final VolumeOpener opener;
  private final VolumeCatalog catalog;
  private final OnlineVolumes online;
  private final DeletedVolumes deleted;
  private final int keptOpen;
  private volatile boolean keepsAllOpen = true;

  /** The known volumes, online or not, by lineage and id. */
  private final Map<VolumeId, Map<VolumeId, Volume>> members = new HashMap<>();

  /**
   * Lineages without volumes, each with its last volume. A clone may be reported after its parent's
   * deletion.
   */
  private final Map<VolumeId, Volume> emptyLineages = new HashMap<>();

  LineageLifecycle(
      VolumeOpener opener,
      VolumeCatalog catalog,
      OnlineVolumes online,
      DeletedVolumes deleted,
      int keptOpen) {
    this.opener = opener;
    this.catalog = catalog;
    this.online = online;
    this.deleted = deleted;
    this.keptOpen = keptOpen;
  }

  /** All known volumes. */
  List<Volume> volumes() {
    return members.values().stream().flatMap(its -> its.values().stream()).toList();
  }

  List<Volume> volumesOf(VolumeId lineage) {
    return List.copyOf(members.getOrDefault(lineage, Map.of()).values());
  }

  /**
   * Includes a volume in its lineage's spec, unless a newer version of it is known. Returns the
   * version that is used.
   */
  Volume register(Volume volume) {
    emptyLineages.remove(volume.lineage());
    Map<VolumeId, Volume> its = members.computeIfAbsent(volume.lineage(), id -> new TreeMap<>());
    keepsAllOpen = members.size() <= keptOpen;
    Volume before = its.get(volume.id());
    if (before != null && before.version() >= volume.version()) {
      return before;
    }
    its.put(volume.id(), volume);
    renewSpec(volume.lineage());
    return volume;
  }

  /** Whether there are so few lineages that none is closed. On any thread. */
  boolean keepsAllOpen() {
    return keepsAllOpen;
  }

  /** The lineages that are open, or may still be opened. */
  Set<VolumeId> ids() {
    Set<VolumeId> ids = new HashSet<>(members.keySet());
    ids.addAll(emptyLineages.keySet());
    return ids;
  }

  /**
   * Registers a volume, makes sure that its partitions are placed, and returns its lineage's
   * branches and snapshot points.
   */
  Lineage enter(Volume volume) throws StoreException {
    register(volume);
    VolumeId id = volume.lineage();
    if (keepsAllOpen || online.lineage(id).isPresent() || online.hasFailedToOpen(id)) {
      return open(id).lineage();
    }
    if (!online.known().contains(id)) {
      opener.place(spec(id));
    }
    return online.known().lineage(id);
  }

  /** Returns a lineage, and opens it if necessary. */
  OpenLineage open(VolumeId id) throws StoreException {
    Optional<OpenLineage> known = online.lineage(id);
    if (known.isPresent()) {
      return known.get();
    }
    if (!members.containsKey(id)) {
      throw new UnavailableException("this server knows no volume " + id);
    }
    try {
      OpenLineage opened = opener.open(spec(id));
      opened.keepFor(MIN_OPEN_TIME);
      online.put(opened);
      return opened;
    } catch (Throwable e) {
      online.putUnopened(id);
      throw e;
    }
  }

  /** Opens a lineage for a waiting caller. Local primaries resume at once, if they can. */
  OpenLineage wake(VolumeId id) throws StoreException {
    boolean wasClosed = online.lineage(id).isEmpty();
    OpenLineage opened = open(id);
    if (wasClosed) {
      opened.replicas().forEachReplica(Replica::resume);
      log.debug("Volume '{}' is open", opened.spec().name());
    }
    return opened;
  }

  /** Closes a lineage; false if it is in use. */
  boolean close(VolumeId id) throws InterruptedException {
    OpenLineage open = online.lineage(id).orElse(null);
    if (open == null) {
      return true;
    }
    boolean hasOpenDisk =
        online.openDisks().stream().anyMatch(disk -> disk.volume().lineage().equals(id));
    if (hasOpenDisk || open.isInUse() || !open.gates().retire()) {
      return false;
    }
    online.removeLineage(id);
    opener.close(open);
    log.debug("Volume '{}' is closed", open.spec().name());
    return true;
  }

  /** Marks an earlier process's logins as lost, unless opening the lineage has already done so. */
  void forgetEarlierLogins(VolumeId id) {
    if (online.lineage(id).isEmpty()) {
      opener.forgetEarlierLogins(id);
    }
  }

  /** Removes a deleted volume from its lineage. */
  void leave(Volume volume) {
    VolumeId id = volume.lineage();
    Map<VolumeId, Volume> its = members.getOrDefault(id, new HashMap<>());
    its.remove(volume.id());
    if (its.isEmpty()) {
      members.remove(id);
      keepsAllOpen = members.size() <= keptOpen;
      emptyLineages.put(id, volume);
      removeIfDeleted(volume);
    } else {
      renewSpec(id);
      opener.forgetNexuses(volume);
    }
  }

  /** Retries the removal of lineages that couldn't be removed together with their last volume. */
  void removeEmptyLineages() {
    List.copyOf(emptyLineages.values()).forEach(this::removeIfDeleted);
  }

  private void removeIfDeleted(Volume last) {
    VolumeId id = last.lineage();
    if (isFullyDeleted(last)) {
      online.lineage(id).ifPresent(OpenLineage::close);
      opener.forget(id);
      deleted.free(id);
      online.removeLineage(id);
      emptyLineages.remove(id);
    }
  }

  /**
   * Whether the whole lineage is deleted. A lineage with clones has a znode, which is deleted with
   * its last volume.
   */
  private boolean isFullyDeleted(Volume last) {
    try {
      return catalog.isDeleted(last.lineage())
          || opener.lineages().read(last.lineage()).version() < 0;
    } catch (CatalogException e) {
      log.debug(
          "The cleanup after deleted volume '{}' is retried later: {}",
          last.name(),
          e.getMessage());
      return false;
    }
  }

  private void renewSpec(VolumeId id) {
    online.lineage(id).ifPresent(open -> open.become(spec(id)));
  }

  private LineageSpec spec(VolumeId id) {
    return LineageSpec.of(volumesOf(id));
  }
}
