package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.hosting.SpaceRequests;
import io.sandrift.server.hosting.trash.DiskFill;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.server.hosting.trash.TrashPurger;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.recovery.CatalogGuard;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Set;

/**
 * Creates the trash for deleted volumes, starts its purger, and lets a write that finds no free
 * space ask for space to be freed.
 */
final class NodeTrash {
  private NodeTrash() {}

  static Trash start(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      NodeData data,
      NodeAccess access,
      CheckedClock clock,
      CloseableStack parts) {
    Trash trash =
        new Trash(
            new VolumeTransitions(storage.zookeeper(), clock::latest),
            new Lineages(storage.zookeeper(), clock),
            storage.catalogCache(),
            settings.get(ServerSettings.VOLUME_TRASH),
            () -> requireChecked(data.guard()),
            access.lists()::remove,
            access::prefixes);
    TrashPurger purger =
        parts.add(
            new TrashPurger(
                trash,
                data.online().trash(),
                storage.catalogCache(),
                () -> data.disks().open().working().stream().map(NodeTrash::fill).toList(),
                () -> cluster.membership().isFirst(storage.self()),
                clock::earliest));
    purger.start();
    SpaceRequests.serve(
        new PeerRpc(cluster.peers().calls()),
        List.of(purger::mayFreeSpace, data.disks().service()::freeUpSpace));
    return trash;
  }

  private static DiskFill fill(Disk disk) {
    return new DiskFill(
        () -> usageOfBytes(disk),
        disk.store()::allocatedBytes,
        disk.store()::hasRefusedSpaceWithin);
  }

  /** Scarce slots purge nothing, since the trash may have only slots of another size. */
  private static StoreUsage usageOfBytes(Disk disk) {
    StoreUsage usage = disk.usage();
    return new StoreUsage(
        usage.capacity() + disk.store().bytesWithoutSlots(), usage.allocated(), usage.reclaiming());
  }

  /** Any server with data may be the only one that knows of a restore. */
  private static void requireChecked(CatalogGuard guard) {
    guard.saveChanges();
    Set<ServerId> unchecked = guard.unchecked();
    if (!unchecked.isEmpty()) {
      throw new UnavailableException(
          "nothing is purged until %s can confirm that ZooKeeper wasn't restored from a backup; start what is missing, or see 'sandrift cluster recover --help'"
              .formatted(Words.listed(unchecked)));
    }
  }
}
