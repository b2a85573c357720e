package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.trend.DiskSpaces;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.LargePartitions;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.Drive;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the alert conditions of this server's disks, such as a missing, hung, full, worn or failing
 * disk.
 */
public final class DiskFindings {
  private DiskFindings() {}

  /** The problems of drives and added disks. Those of the data directory are the server's own. */
  public static List<Finding> of(DiskService service, Disks open, Instant restoredSince) {
    List<Finding> findings = new ArrayList<>();
    service
        .restoredSince(restoredSince)
        .forEach(words -> findings.add(new Finding(AlertType.DISK_RESTORED, words)));
    service.preserved().forEach(words -> findings.add(new Finding(AlertType.DISK_RESTORED, words)));
    for (DiskView disk : service.settledStatuses()) {
      String name = "disk " + disk.server() + ":" + disk.name();
      if (disk.lacksCopies()
          && !service.isInMaintenance()
          && !disk.name().equals(DiskList.DATA_DIRECTORY)) {
        AlertType type = deathOf(disk);
        findings.add(new Finding(type, disk.trouble()));
      } else if (open.hasAdded() && disk.full()) {
        findings.add(
            new Finding(AlertType.DISK_FULL, name + " is full; add a disk, or free space"));
      }
      if (disk.failing() != null && !disk.lacksCopies()) {
        findings.add(
            new Finding(
                AlertType.DISK_FAILING,
                name
                    + " is failing: "
                    + disk.failing()
                    + (disk.state().is(DiskView.State.OK)
                        ? ", and it is still in use"
                        : ", and it is " + disk.state())
                    + replacement(disk)));
      } else if (disk.worn() != null && !disk.lacksCopies()) {
        findings.add(
            new Finding(
                AlertType.DISK_WORN, name + " is worn: " + disk.worn() + replacement(disk)));
      }
      if (disk.hot() != null && !disk.lacksCopies()) {
        findings.add(
            new Finding(
                AlertType.DISK_HOT,
                name
                    + " reports that "
                    + disk.hot()
                    + "; check the fans and power supplies"
                    + disk.whereabouts()));
      }
      UnencryptedDisks.finding(disk).ifPresent(findings::add);
    }
    return Finding.joined(findings);
  }

  private static AlertType deathOf(DiskView disk) {
    if (disk.state().is(DiskView.State.MISSING)) {
      return AlertType.DISK_MISSING;
    }
    return disk.state().is(DiskView.State.HUNG) ? AlertType.DISK_HUNG : AlertType.DISK_FAILED;
  }

  private static String replacement(DiskView disk) {
    return (disk.name().equals(DiskList.DATA_DIRECTORY) || !Drive.areOne(disk.drives())
            ? "; replace that drive"
            : "; put in a new drive, and run 'sandrift disk replace %s:%s DEVICE' there"
                .formatted(disk.server(), disk.name()))
        + disk.whereabouts();
  }

  /** Adds the drives to an alert of slow disks, or of a data directory that doesn't work. */
  public static Finding withDrives(Finding finding, DiskService service) {
    return new Finding(
        finding.type(),
        finding.summary()
            + service.statuses().stream()
                .filter(
                    disk ->
                        switch (finding.type()) {
                          case DISK_SLOW -> disk.slow() != null;
                          case DISK_FAILED, DISK_HUNG ->
                              disk.name().equals(DiskList.DATA_DIRECTORY);
                          default -> false;
                        })
                .map(DiskView::whereabouts)
                .collect(Collectors.joining()));
  }

  /** How many corrupt blocks each open disk has had since it was opened. */
  public static Map<String, Long> corruptBlocks(ServerId self, DiskService service, Disks open) {
    Map<String, Long> found = new HashMap<>();
    for (DiskList.Entry disk : service.entries()) {
      String name = "disk " + self + ":" + disk.name();
      open.find(disk.number())
          .ifPresent(its -> found.put(name, its.store().damage().foundBlocks()));
    }
    return found;
  }

  /** Names each volume's largest partition, if that is too large for its disk to be placed well. */
  public static List<Finding> outgrown(
      ServerId self, DiskService service, Disks open, KnownLineages lineages) {
    Map<VolumeId, Finding> findings = new LinkedHashMap<>();
    for (DiskList.Entry entry : service.entries()) {
      Disk disk = open.find(entry.number()).filter(Disk::isWorking).orElse(null);
      long capacity = disk == null ? 0 : open.fullness(disk).capacityBytes();
      if (disk == null || capacity == 0) {
        continue;
      }
      disk.store().volumes().stream()
          .filter(id -> disk.store().allocatedBytes(id) > LargePartitions.maxBytes(capacity))
          .flatMap(id -> lineages.find(id).stream())
          .filter(its -> !its.spec().isInTrash() && mayBeOutgrown(self, open, disk, its))
          .forEach(
              its ->
                  outgrown(disk, self + ":" + entry.name(), capacity, its)
                      .ifPresent(finding -> findings.putIfAbsent(its.id(), finding)));
    }
    return new ArrayList<>(findings.values());
  }

  /** Exact sizes cost a pass over the volume, which the mean size spares most volumes. */
  private static boolean mayBeOutgrown(ServerId self, Disks open, Disk disk, KnownLineage lineage) {
    long capacity = open.fullness(disk).capacityBytes();
    PartitionMap map = lineage.map().unpack();
    Locations locations = open.locationsOf(lineage.id());
    long here =
        IntStream.range(0, map.size())
            .filter(partition -> map.entry(partition).replicas().contains(self))
            .filter(partition -> locations.diskOf(partition) == disk.number())
            .count();
    return disk.store().allocatedBytes(lineage.id())
        > Math.min(capacity / 4 * 3, here * (LargePartitions.maxBytes(capacity) / 4));
  }

  private static Optional<Finding> outgrown(
      Disk disk, String name, long capacity, KnownLineage lineage) {
    long[] bytes =
        disk.store()
            .find(lineage.id())
            .map(its -> its.bytesByPartition(lineage.layout()))
            .orElse(new long[0]);
    boolean hasClones =
        lineage.lineage().branches().stream().filter(branch -> branch.volume() != null).count() > 1;
    String words = "partition %d of volume '%s' outgrows disk %s, of whose %s it takes %s. %s";
    return IntStream.range(0, bytes.length)
        .filter(p -> bytes[p] > LargePartitions.maxBytes(capacity))
        .boxed()
        .max(Comparator.comparingLong(p -> bytes[p]))
        .map(
            p ->
                words.formatted(
                    p,
                    lineage.spec().name(),
                    name,
                    new ByteSize(capacity),
                    new ByteSize(bytes[p]),
                    LargePartitions.advice(lineage.spec(), hasClones, bytes[p], capacity)))
        .map(summary -> new Finding(AlertType.STORE_FILLING, summary));
  }

  /** The disks that take copies; none if the data directory is all there is. */
  public static List<DiskSpaces.Disk> spaces(DiskService service, Disks open) {
    return (open.hasAdded() ? service.statuses() : List.<DiskView>of())
        .stream()
            .filter(disk -> disk.state().is(DiskView.State.OK))
            .map(
                disk ->
                    new DiskSpaces.Disk(
                        disk.name(), Objects.requireNonNull(disk.diskClass()), disk.fullness()))
            .toList();
  }
}
