package io.sandrift.server.node.setup;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskRegistry;
import io.sandrift.server.hosting.SingleCopyLosses;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;

/**
 * Works out which volumes lose data when a server's data directory is lost. It describes the loss
 * for the administrator, and records it in ZooKeeper.
 */
final class DirectoryLoss {

  private final ServerId server;
  private final boolean hasAddedDisks;
  private final List<VolumeName> zeroed = new ArrayList<>();
  private final List<VolumeName> stale = new ArrayList<>();

  DirectoryLoss(ServerId server, boolean hasAddedDisks) {
    this.server = server;
    this.hasAddedDisks = hasAddedDisks;
  }

  /** Describes the loss. Blocks on ZooKeeper. */
  static String of(ServerId server, CuratorFramework zookeeper) {
    try (CatalogCache catalog = new CatalogCache(zookeeper);
        DiskRegistry disks = new DiskRegistry(zookeeper, server, () -> {})) {
      DirectoryLoss loss = new DirectoryLoss(server, disks.hasAddedDisks());
      catalog.start();
      for (Volume volume : catalog.volumes()) {
        catalog
            .map(volume.lineage())
            .map(map -> entriesInDirectory(map.unpack(), disks))
            .ifPresent(entries -> loss.add(volume.name(), entries));
      }
      boolean areAllMapsKnown =
          catalog.volumes().stream().allMatch(volume -> catalog.map(volume.lineage()).isPresent());
      return catalog.unreadable().isEmpty() && areAllMapsKnown ? loss.words() : unknown();
    } catch (CatalogException e) {
      return unknown();
    }
  }

  /** Marks the single copies as damaged, and counts the loss in their maps. Blocks on ZooKeeper. */
  static void count(ServerId server, CuratorFramework zookeeper) {
    try (CatalogCache catalog = new CatalogCache(zookeeper);
        DiskRegistry disks = new DiskRegistry(zookeeper, server, () -> {})) {
      catalog.start();
      DamageMarks damage = new DamageMarks(zookeeper);
      for (Volume volume : catalog.volumes()) {
        if (catalog.map(volume.lineage()).stream()
            .flatMap(map -> entriesInDirectory(map.unpack(), disks).stream())
            .anyMatch(entry -> entry.replicas().equals(List.of(server)))) {
          damage.markAll(volume.lineage());
        }
      }
      new SingleCopyLosses(server, zookeeper, disks::mayBeOnFirstDisk)
          .recordDiskLoss(catalog.volumes());
    }
  }

  private static List<PartitionState> entriesInDirectory(PartitionMap map, DiskRegistry disks) {
    return IntStream.range(0, map.size())
        .filter(partition -> disks.mayBeOnFirstDisk(map.volume(), partition))
        .mapToObj(map::entry)
        .toList();
  }

  void add(VolumeName volume, List<PartitionState> entries) {
    List<PartitionState> lost =
        entries.stream().filter(entry -> entry.inSync().equals(List.of(server))).toList();
    if (!hasAddedDisks && lost.stream().anyMatch(entry -> !entry.isReplicated())) {
      zeroed.add(volume);
    } else if (!lost.isEmpty()) {
      stale.add(volume);
    }
  }

  String words() {
    List<String> words = new ArrayList<>();
    if (!zeroed.isEmpty()) {
      words.add("parts of " + Words.listed(zeroed) + " are lost, and read as zeros");
    }
    if (!stale.isEmpty()) {
      words.add(
          "the last good copy of parts of %s is lost, see 'sandrift volume recover'"
              .formatted(Words.listed(stale)));
    }
    return words.isEmpty()
        ? "no data are lost, as long as the other servers have their disks"
        : String.join("; ", words);
  }

  private static String unknown() {
    return "data that had their only copy there are lost, and may read as zeros";
  }
}
