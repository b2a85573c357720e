package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses which replicas on each disk this server lists in its report to the data planner, since
 * the report's size is bounded. An instance serves one report, on one thread.
 */
final class ReportedReplicas {

  private static final int MAX_HOTTEST = 48;
  private static final int MAX_PER_DISK = 96;
  private static final int MAX_OF_ONE_LINEAGE = 16;
  private static final int LARGEST_LINEAGES = 2;

  private final ServerId self;
  private final Disks disks;
  private final HostedLineages volumes;
  private final Map<VolumeId, Optional<PartitionMap>> maps = new HashMap<>();

  private List<ReplicaMove> orphans = List.of();
  private List<VolumeId> wanted = List.of();

  ReportedReplicas(ServerId self, Disks disks, HostedLineages volumes) {
    this.self = self;
    this.disks = disks;
    this.volumes = volumes;
  }

  /** Empty if the volume was deleted. */
  Optional<PartitionState> entry(PartitionId partition) {
    return maps.computeIfAbsent(partition.volume(), volumes::mapOf)
        .map(map -> map.entry(partition.number()));
  }

  /** Whether the disk has a copy of the partition that is in sync. */
  boolean isOn(int disk, PartitionId partition) {
    return disks.locationsOf(partition.volume()).diskOf(partition.number()) == disk
        && entry(partition).filter(entry -> entry.inSync().contains(self)).isPresent();
  }

  /** Whether a copy has left its disk, which hasn't freed its space yet. */
  boolean isOrphaned(ReplicaMove move) {
    CopyLoad copy = move.copy();
    Disk disk = disks.find(move.from().disk()).filter(Disk::isWorking).orElse(null);
    return disk != null
        && !isOn(disk.number(), new PartitionId(copy.lineage(), copy.partition()))
        && volumes
            .hosted(copy.lineage())
            .flatMap(
                open ->
                    disk.store()
                        .find(copy.lineage())
                        .map(
                            its ->
                                its.unitsOf(open.layout(), copy.partition()).findAny().isPresent()))
            .orElse(false);
  }

  /**
   * Counts the space that these moves have left behind as free, so that the planner doesn't move
   * more in their place.
   */
  void discount(Collection<ReplicaMove> moves) {
    orphans = List.copyOf(moves);
  }

  /** Adds all copies of these lineages to the lists. */
  void include(List<VolumeId> lineages) {
    wanted = lineages;
  }

  long orphanedBytes(int disk, Predicate<VolumeId> lineages) {
    return orphans.stream()
        .filter(move -> move.from().disk() == disk && lineages.test(move.copy().lineage()))
        .mapToLong(move -> move.copy().bytes())
        .sum();
  }

  /**
   * Lists a disk's replicas: first the hottest, then some that are on the wrong class of disk, some
   * large ones, and random others.
   */
  List<CopyLoad> of(Disk disk, String diskClass, Map<PartitionId, DiskGauge.Heat> heats) {
    Set<PartitionId> chosen = new LinkedHashSet<>();
    heats.entrySet().stream()
        .sorted(Comparator.comparingDouble(copy -> -copy.getValue().sum()))
        .limit(MAX_HOTTEST)
        .forEach(copy -> chosen.add(copy.getKey()));
    for (LineageSpec spec : byInterest(disk, diskClass)) {
      if (chosen.size() < MAX_PER_DISK) {
        partitionsOn(disk, spec)
            .limit(Math.min(MAX_OF_ONE_LINEAGE, MAX_PER_DISK - chosen.size()))
            .forEach(chosen::add);
      }
    }
    for (VolumeId lineage : wanted) {
      spec(lineage).ifPresent(spec -> partitionsOn(disk, spec).forEach(chosen::add));
    }
    List<CopyLoad> copies = new ArrayList<>();
    Map<VolumeId, Long> sizes = new HashMap<>();
    for (PartitionId partition : chosen) {
      LineageSpec spec = spec(partition.volume()).orElse(null);
      PartitionState entry = entry(partition).orElse(null);
      if (spec != null && entry != null) {
        DiskGauge.Heat heat = heats.getOrDefault(partition, new DiskGauge.Heat());
        boolean isSettled =
            entry.inSync().size() == entry.replicas().size()
                && entry.replicas().size() <= spec.replicas();
        long bytes = sizes.computeIfAbsent(spec.id(), id -> meanBytes(disk, spec));
        copies.add(
            new CopyLoad(
                spec.id(),
                spec.name(),
                partition.number(),
                bytes,
                heat.reads(),
                heat.writes(),
                entry.replicas(),
                isSettled,
                spec.diskClass(),
                spec.sizeBytes() / spec.partitions()));
      }
    }
    return copies;
  }

  /**
   * Striping makes a volume's partitions about equal, and exact sizes would need its whole index.
   */
  private long meanBytes(Disk disk, LineageSpec spec) {
    long bytes =
        disk.store().allocatedBytes(spec.id()) - orphanedBytes(disk.number(), spec.id()::equals);
    return Math.max(0, bytes) / Math.max(1, partitionsOn(disk, spec).count());
  }

  private List<LineageSpec> byInterest(Disk disk, String diskClass) {
    Map<VolumeId, Long> bytes = new HashMap<>();
    disk.store().volumes().forEach(id -> bytes.put(id, disk.store().allocatedBytes(id)));
    Predicate<LineageSpec> isMisplaced =
        spec -> !SpaceAdmission.isInClass(spec.diskClass(), diskClass);
    List<LineageSpec> specs =
        bytes.keySet().stream()
            .flatMap(id -> spec(id).stream())
            .filter(isMisplaced.or(spec -> bytes.getOrDefault(spec.id(), 0L) > 0))
            .sorted(Comparator.comparingLong(spec -> -bytes.getOrDefault(spec.id(), 0L)))
            .collect(Collectors.toCollection(ArrayList::new));
    Collections.shuffle(specs.subList(Math.min(LARGEST_LINEAGES, specs.size()), specs.size()));
    return Stream.concat(
            specs.stream()
                .filter(isMisplaced)
                .filter(spec -> partitionsOn(disk, spec).findAny().isPresent())
                .limit(2),
            specs.stream())
        .toList();
  }

  /** Empty for a lineage in the trash, which isn't worth a move. */
  private Optional<LineageSpec> spec(VolumeId id) {
    return volumes.known().find(id).map(KnownLineage::spec).filter(spec -> !spec.isInTrash());
  }

  private Stream<PartitionId> partitionsOn(Disk disk, LineageSpec spec) {
    return IntStream.range(0, spec.partitions())
        .mapToObj(p -> new PartitionId(spec.id(), p))
        .filter(partition -> isOn(disk.number(), partition));
  }
}
