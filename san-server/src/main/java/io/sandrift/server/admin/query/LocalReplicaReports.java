package io.sandrift.server.admin.query;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.server.replication.ReplicaStatus;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.balance.Standings;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.redundancy.VolumeReplicaReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reports this server's unhealthy replicas, such as those that are out of sync or on a failed disk,
 * for {@link RedundancyQuery}. The report is empty while all replicas are healthy. Doesn't block.
 */
public final class LocalReplicaReports
    implements Function<Predicate<VolumeId>, Map<String, VolumeReplicaReport>> {

  private final ServerId self;
  private final OnlineVolumes volumes;
  private final ServedVolumes served;
  private final ReplicaControl replicas;
  private final BooleanSupplier hasDiskFailed;
  private final Disks disks;
  private final Standings standings;
  private final Map<VolumeId, Long> weights = new HashMap<>();

  public LocalReplicaReports(
      ServerId self,
      OnlineVolumes volumes,
      ServedVolumes served,
      ReplicaControl replicas,
      BooleanSupplier hasDiskFailed,
      Disks disks,
      Standings standings) {
    this.standings = standings;
    this.disks = disks;
    this.self = self;
    this.volumes = volumes;
    this.served = served;
    this.replicas = replicas;
    this.hasDiskFailed = hasDiskFailed;
  }

  private Map<HostedLineage, Map<Integer, VolumeReplicaReport.Replica>> notableAmong(
      Predicate<VolumeId> isAsked) {
    Map<HostedLineage, Map<Integer, VolumeReplicaReport.Replica>> notable = new HashMap<>();
    for (HostedLineage volume : volumes.allHosted()) {
      if (!isAsked.test(volume.spec().id())) {
        continue;
      }
      Map<Integer, VolumeReplicaReport.Replica> its = notable(volume);
      int wanted = volume.spec().replicas();
      if (!its.isEmpty() || held(volume).anyMatch(entry -> entry.inSync().size() < wanted)) {
        notable.put(volume, its);
      }
    }
    return notable;
  }

  /**
   * Returns a report, keyed by id, for each requested lineage that is unhealthy here. Other
   * lineages aren't examined, since a disk's removal asks about each of its volumes in turn.
   */
  @Override
  public Map<String, VolumeReplicaReport> apply(Predicate<VolumeId> isAsked) {
    Map<HostedLineage, Map<Integer, VolumeReplicaReport.Replica>> notable = notableAmong(isAsked);
    double ratePerWeight = replicas.copiedBytesPerSecond() / allWeights(isAsked, notable);
    Map<String, VolumeReplicaReport> reports = new HashMap<>();
    notable.forEach(
        (volume, its) ->
            reports.put(
                volume.spec().id().toString(),
                new VolumeReplicaReport(
                        its,
                        partitionBytes(volume),
                        Math.round(ratePerWeight * weight(its)),
                        null,
                        serversOutOfSpace(volume.spec().id()))
                    .withSaved(
                        perPartition(volume, served.savings(volume.spec().id()).savedBytes()))));
    if (hasDiskFailed.getAsBoolean()) {
      volumes
          .allHosted()
          .forEach(
              volume -> add(reports, volume.spec().id(), VolumeReplicaReport.Fault.DISK_FAILED));
      volumes.known().ids().forEach(id -> add(reports, id, VolumeReplicaReport.Fault.DISK_FAILED));
    }
    volumes.unopened().forEach(id -> add(reports, id, VolumeReplicaReport.Fault.NOT_OPENED));
    if (!disks.areAllWorking()
        || (disks.hasAdded() && volumes.known().holders().contains(MissingDisk.of(self)))) {
      volumes.known().ids().stream().filter(isAsked).forEach(id -> addLost(reports, id));
    } else if (disks.hasAdded()) {
      // A closed lineage corrects its locations as it opens; an open one may not have done so yet.
      volumes.allHosted().stream()
          .map(volume -> volume.spec().id())
          .filter(isAsked)
          .forEach(id -> addLost(reports, id));
    }
    reports.keySet().removeIf(id -> !isAsked.test(VolumeId.parse(id)));
    return reports;
  }

  /**
   * The sum of all volumes' weights. The server's resync rate is divided among its volumes in
   * proportion to the bytes that each had left to copy when it was last queried.
   */
  private synchronized long allWeights(
      Predicate<VolumeId> isAsked,
      Map<HostedLineage, Map<Integer, VolumeReplicaReport.Replica>> notable) {
    weights.keySet().removeIf(isAsked);
    notable.forEach((volume, its) -> weights.put(volume.spec().id(), weight(its)));
    return Math.max(1, weights.values().stream().mapToLong(Long::longValue).sum());
  }

  private void addLost(Map<String, VolumeReplicaReport> reports, VolumeId id) {
    KnownLineage known = volumes.known().find(id).orElse(null);
    PartitionMap map = volumes.mapOf(id).orElse(null);
    if (known == null || map == null) {
      return;
    }
    Set<Integer> lost =
        IntStream.range(0, map.size())
            .filter(p -> isOutOfReach(known.spec(), p, map.entry(p)))
            .boxed()
            .collect(Collectors.toSet());
    Set<Integer> unseen =
        IntStream.range(0, map.size())
            .filter(p -> disks.mayBeOnAbsentDisk(known.spec(), p, map.entry(p)))
            .boxed()
            .collect(Collectors.toSet());
    if (!lost.isEmpty() || !unseen.isEmpty()) {
      List<String> away = disks.awaited().stream().map(name -> self + ":" + name).toList();
      reports.put(
          id.toString(),
          reports
              .getOrDefault(id.toString(), VolumeReplicaReport.NOTHING)
              .withLost(lost)
              .with(new VolumeReplicaReport.AbsentDisks(away, unseen)));
    }
  }

  private boolean isOutOfReach(LineageSpec spec, int partition, PartitionState entry) {
    return entry.replicas().contains(self)
        && (disks.isLost(spec.id(), partition) || disks.mayBeElsewhere(spec, partition, entry));
  }

  private static void add(
      Map<String, VolumeReplicaReport> reports, VolumeId lineage, VolumeReplicaReport.Fault fault) {
    reports.put(
        lineage.toString(),
        reports.getOrDefault(lineage.toString(), VolumeReplicaReport.NOTHING).with(fault));
  }

  private Map<Integer, VolumeReplicaReport.Replica> notable(HostedLineage volume) {
    PartitionMap map = volume.map();
    Map<Integer, VolumeReplicaReport.Replica> notable = new HashMap<>();
    for (ReplicaStatus standing : replicas.statuses(volume.spec().id())) {
      if (!isWhole(map.entry(standing.partition()), standing)) {
        long bytes = standing.bytesToCopy().values().stream().mapToLong(Long::longValue).sum();
        notable.put(
            standing.partition(),
            new VolumeReplicaReport.Replica(
                standing.isLeading(),
                standing.lastInSync(),
                standing.isUnsure(),
                bytes,
                aside(map, standing)));
      }
    }
    return notable;
  }

  private Set<String> aside(PartitionMap map, ReplicaStatus status) {
    PartitionState entry = map.entry(status.partition());
    return entry.replicas().stream()
        .filter(server -> status.isLeading() && !entry.inSync().contains(server))
        .filter(server -> !status.bytesToCopy().containsKey(server))
        .filter(server -> standings.of(map.volume(), status.partition(), server) == Standing.ASIDE)
        .map(ServerId::value)
        .collect(Collectors.toSet());
  }

  private Set<String> serversOutOfSpace(VolumeId id) {
    return Stream.concat(
            replicas.withoutSpace(id).stream(),
            replicas.statuses(id).stream().flatMap(standing -> standing.withoutSpace().stream()))
        .map(ServerId::value)
        .collect(Collectors.toSet());
  }

  private boolean isWhole(PartitionState entry, ReplicaStatus standing) {
    return entry.inSync().size() == entry.replicas().size()
        && standing.isLeading() == entry.primary().equals(self)
        && standing.lastInSync() > 0
        && !standing.isUnsure();
  }

  /** In whole extents, as a resync's backlog and its rate count them. */
  private long partitionBytes(HostedLineage volume) {
    return perPartition(volume, served.extentBytes(volume.spec().id()));
  }

  private long perPartition(HostedLineage volume, long bytes) {
    return bytes / Math.max(1, held(volume).count());
  }

  private Stream<PartitionState> held(HostedLineage volume) {
    return volume.map().entries().stream().filter(entry -> entry.inSync().contains(self));
  }

  /** Never 0, so that a volume keeps its rate between two resyncs. */
  private static long weight(Map<Integer, VolumeReplicaReport.Replica> replicas) {
    return 1 + replicas.values().stream().mapToLong(VolumeReplicaReport.Replica::bytesToCopy).sum();
  }
}
