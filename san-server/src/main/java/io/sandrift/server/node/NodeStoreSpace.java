package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.reconcile.FreeSpace;
import io.sandrift.server.replication.repartition.StoreCapacity;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.ServerRanking;
import io.sandrift.volume.space.SpaceAdmission;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Reports this server's capacity and free space to the components that move partitions or rebuild
 * replicas here. Space that the trash uses counts as free.
 */
record NodeStoreSpace(Disks disks, LongSupplier trashBytes) implements StoreCapacity {

  @Override
  public long capacityBytes() throws IOException {
    return disks.hasAdded() ? disks.usage().capacity() : disks.first().store().usage().capacity();
  }

  @Override
  public long freeBytes() throws IOException {
    return disks.usage().less(trashBytes.getAsLong()).free();
  }

  @Override
  public Map<String, Long> roomByClass() {
    return disks.takingCopies().stream()
        .collect(
            Collectors.toMap(
                disk -> disks.classOf(disk.number()),
                disk -> SpaceAdmission.RELIEF.availableBytes(disks.fullness(disk)),
                Long::sum));
  }

  FreeSpace forReplicas(ServerId self, NodeSpace space, long rebuildingBytes) {
    List<Fullness> all = disks.takingCopies().stream().map(disks::fullness).toList();
    Fullness sum = all.stream().reduce(Fullness.NONE, Fullness::and);
    Fullness withoutTrash = new Fullness(sum.capacityBytes(), sum.usedBytes());
    ClusterSpace cluster = space.get().with(self, space.server(self, withoutTrash));
    ServerRanking ranking = new ServerRanking(cluster, server -> "");
    return new FreeSpace(all, size -> ranking.isRoomy(self, size), rebuildingBytes);
  }
}
