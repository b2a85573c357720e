package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Tells the code that moves replicas between this server's disks which replicas each disk holds,
 * and how large they are. For a move, it also opens the replicas' lineage (a volume with its
 * snapshots and clones). Safe for all threads.
 */
record MovableCopies(
    ServerId self,
    Disks disks,
    Hosting hosting,
    OnlineVolumes volumes,
    BooleanSupplier isStopping) {
  private static final Duration KEEP_OPEN = Duration.ofSeconds(30);

  List<VolumeId> lineagesOn(int disk) {
    return disks.volumes().stream().filter(id -> disks.mayBeLocation(disk, id)).sorted().toList();
  }

  /** The partitions that have their location on a disk, and whose entries pass a test. */
  List<Integer> partitionsOn(
      int disk, VolumeId id, PartitionMap map, Predicate<PartitionState> test) {
    Locations locations = disks.locationsOf(id);
    return IntStream.range(0, map.size())
        .filter(p -> locations.diskOf(p) == disk && test.test(map.entry(p)))
        .boxed()
        .toList();
  }

  List<Integer> partitionsOn(int disk, VolumeId id, Predicate<PartitionState> test)
      throws StoreException {
    return partitionsOn(disk, id, map(id), test);
  }

  PartitionMap map(VolumeId id) throws StoreException {
    return volumes.mapOf(id).orElseThrow(() -> new StoreException("the catalog doesn't list it"));
  }

  boolean isPlaced(PartitionState entry) {
    return entry.replicas().contains(self);
  }

  boolean isInSync(PartitionState entry) {
    return entry.inSync().contains(self);
  }

  Optional<LineageSpec> spec(VolumeId id) {
    return volumes.known().find(id).map(KnownLineage::spec);
  }

  /** All lineages, as ZooKeeper has them now. Blocks. */
  List<KnownLineage> lineages() {
    volumes.known().catchUp();
    return volumes.known().ids().stream().flatMap(id -> volumes.known().find(id).stream()).toList();
  }

  /** The bytes of a disk's partitions that pass a test. Walks through the index. */
  Map<Integer, Long> sizes(Disk disk, VolumeId id, Predicate<PartitionState> test)
      throws StoreException {
    List<Integer> partitions = partitionsOn(disk.number(), id, test);
    StripeLayout layout =
        volumes.known().find(id).orElseThrow(() -> new StoreException("it was deleted")).layout();
    long[] bytes =
        disk.call(
            () ->
                disk.store()
                    .find(id)
                    .map(its -> its.bytesByPartition(layout))
                    .orElse(new long[layout.partitions()]));
    Map<Integer, Long> sizes = new TreeMap<>();
    partitions.forEach(partition -> sizes.put(partition, bytes[partition]));
    return sizes;
  }

  Relocation open(VolumeId id) throws StoreException {
    volumes.open(id).join();
    ClosableLineage volume = hosting.open(id, KEEP_OPEN).join();
    return new Relocation(
        self,
        disks,
        volume,
        disks.opened(id).orElseThrow(() -> new StoreException("it was deleted")),
        isStopping);
  }

  /** The step that keeps a lineage open during long work, or throws to end that. */
  PartitionCopier.Step keepOpenStep(VolumeId id, BooleanSupplier isWanted) {
    return () -> {
      if (isStopping.getAsBoolean() || !isWanted.getAsBoolean()) {
        throw new StoreException("the move was stopped");
      }
      hosting.open(id, KEEP_OPEN);
    };
  }
}
