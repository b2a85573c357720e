package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.server.recovery.rebuild.RecoveryPreview.ServerState;
import io.sandrift.server.recovery.rebuild.RecoveryPreview.VolumeState;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.server.scsi.unit.UnitState;
import io.sandrift.server.scsi.unit.UnitStateCodec;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.LineageDamage;
import io.sandrift.volume.partition.MapRecords;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The plan for a recovery of the catalog, computed from the servers' saved copies: the znodes to
 * write, and the servers whose replicas remain valid. Pure.
 *
 * @param counters for ZooKeeper; that of a server whose replicas are declared lost is ahead of its
 *     disk
 * @param current the servers whose disks count
 */
record RecoveryPlan(
    RecoveryPreview outlook,
    ClusterIdentity identity,
    Collection<SavedZnode> znodes,
    Map<ServerId, Long> counters,
    Set<ServerId> current) {

  /**
   * @param zookeeper its identity and counters
   * @param registered the servers that run, and don't wait
   */
  static RecoveryPlan of(
      String reason,
      List<SavedCatalogReport> reports,
      SavedCatalog zookeeper,
      Set<ServerId> registered,
      Set<ServerId> off,
      Instant now) {
    Map<ServerId, ServerState> servers = new TreeMap<>();
    reports.forEach(report -> servers.put(report.server(), ServerState.ANSWERS));
    List<SavedCatalogReport> withVolumes =
        reports.stream().filter(report -> report.catalog().hasVolumes()).toList();
    if (withVolumes.stream().map(report -> report.catalog().identity().id()).distinct().count()
        > 1) {
      return refused(
          reason,
          servers,
          "the servers' disks belong to different clusters; stop those whose zookeeper.connect is wrong");
    }
    ClusterIdentity identity =
        newestIdentity(withVolumes.isEmpty() ? reports : withVolumes, reports);
    boolean isZooKeeperOurs = zookeeper.identity().id().equals(identity.id());
    if (identity.equals(ClusterIdentity.NONE)
        || (isZooKeeperOurs && zookeeper.identity().generation() > identity.generation())) {
      return refused(
          reason,
          servers,
          "no server that answers has a current copy of the catalog; start the others");
    }
    List<SavedCatalogReport> usable =
        reports.stream().filter(report -> report.catalog().identity().equals(identity)).toList();
    NewestCatalog newest = new NewestCatalog(usable);
    CatalogDraft draft = newest.draft();
    draft.indexNames();

    Map<ServerId, Long> counters = new HashMap<>(isZooKeeperOurs ? zookeeper.counters() : Map.of());
    usable.forEach(
        report ->
            report
                .catalog()
                .counters()
                .forEach((server, value) -> counters.merge(server, value, Math::max)));
    Set<ServerId> current =
        usable.stream()
            .filter(report -> report.counter() >= counters.getOrDefault(report.server(), 0L))
            .map(SavedCatalogReport::server)
            .filter(server -> !newest.diverged().contains(server))
            .collect(Collectors.toSet());
    reports.forEach(report -> counters.merge(report.server(), report.counter(), Math::max));
    servers.replaceAll((server, state) -> current.contains(server) ? state : ServerState.OLD_DISK);
    expected(draft)
        .forEach(
            server ->
                servers.putIfAbsent(
                    server, off.contains(server) ? ServerState.OFF : ServerState.MISSING));
    servers.keySet().forEach(server -> counters.putIfAbsent(server, 0L));
    counters.replaceAll(
        (server, value) ->
            current.contains(server) ? value : value + RestoreDetection.RECOVERY_INCREMENT);

    Map<VolumeName, VolumeState> volumes = new TreeMap<>();
    for (VolumeId lineage : draft.lineages()) {
      boolean isDecided =
          draft.entries(lineage).stream()
              .allMatch(entry -> RestoreDetection.RULES.isDecided(entry, current));
      VolumeState state =
          newest.hasConflict(lineage)
              ? VolumeState.CONFLICT
              : isDecided ? VolumeState.DECIDED : VolumeState.UNDECIDED;
      draft.volumesOf(lineage).forEach(volume -> volumes.put(volume.name(), state));
      if (state != VolumeState.DECIDED) {
        draft.put(
            new SavedZnode(DamageMarks.path(lineage), DamageMarks.encode(LineageDamage.ALL), 0, 0));
      }
      UnaryOperator<PartitionState> recovered =
          entry ->
              RestoreDetection.RULES.recovered(
                  state == VolumeState.CONFLICT
                      ? RestoreDetection.RULES.afterDroppedHistory(entry)
                      : entry,
                  current);
      draft
          .mapZnode(lineage)
          .ifPresent(
              map -> draft.put(map.with(map.path(), MapRecords.changed(map.data(), recovered))));
    }
    return new RecoveryPlan(
        new RecoveryPreview(
            RecoveryPreview.State.OUTDATED,
            reason,
            servers,
            volumes,
            obstacle(servers, registered, off)),
        new ClusterIdentity(identity.id(), identity.generation() + 1, now.toEpochMilli()),
        draft.znodes().values().stream().map(RecoveryPlan::asNewZnode).toList(),
        counters,
        current);
  }

  /** The newest generation of the cluster that the first reports belong to. */
  private static ClusterIdentity newestIdentity(
      List<SavedCatalogReport> deciding, List<SavedCatalogReport> all) {
    Comparator<ClusterIdentity> byGeneration =
        Comparator.comparingLong(ClusterIdentity::generation);
    UUID cluster =
        deciding.stream()
            .map(report -> report.catalog().identity())
            .max(byGeneration)
            .orElse(ClusterIdentity.NONE)
            .id();
    return all.stream()
        .map(report -> report.catalog().identity())
        .filter(identity -> identity.id().equals(cluster))
        .max(byGeneration)
        .orElse(ClusterIdentity.NONE);
  }

  /** All servers, except drained ones without data. Any of them may know the newest change. */
  private static Set<ServerId> expected(CatalogDraft draft) {
    Set<String> names = new TreeSet<>(draft.children(DeletionMarks.SERVERS));
    draft.children(ZnodeTree.DRAINING.path()).forEach(names::remove);
    Set<ServerId> servers =
        names.stream().map(ServerId::new).collect(Collectors.toCollection(TreeSet::new));
    draft.lineages().forEach(lineage -> servers.addAll(draft.holders(lineage)));
    return servers;
  }

  private static String obstacle(
      Map<ServerId, ServerState> servers, Set<ServerId> registered, Set<ServerId> off) {
    // An unknown name may be a witness's. If it is mistyped, the real server is still missing.
    List<ServerId> wrong =
        off.stream()
            .filter(server -> servers.getOrDefault(server, ServerState.OFF) != ServerState.OFF)
            .sorted()
            .toList();
    if (!wrong.isEmpty()) {
      return RecoveryPreview.notOff(wrong);
    }
    if (!registered.isEmpty()) {
      return "still registered in ZooKeeper: "
          + Words.listed(new TreeSet<>(registered))
          + "; repeat in a few seconds";
    }
    return RecoveryPreview.missing(servers);
  }

  /** A logical unit's revision must match its znode's version, which starts anew. */
  private static SavedZnode asNewZnode(SavedZnode znode) {
    if (!znode.path().matches(ZooKeeperVolumeCatalog.VOLUMES + "/[^/]+/unit(-\\d+)?")) {
      return znode;
    }
    UnitState unit = UnitStateCodec.decode(znode.data());
    return znode.with(
        znode.path(),
        UnitStateCodec.encode(
            new UnitState(
                1,
                unit.stamp(),
                unit.reservations(),
                unit.reserved(),
                unit.mode(),
                List.of(),
                0,
                unit.owed())));
  }

  private static RecoveryPlan refused(
      String reason, Map<ServerId, ServerState> servers, String obstacle) {
    return new RecoveryPlan(
        new RecoveryPreview(RecoveryPreview.State.OUTDATED, reason, servers, Map.of(), obstacle),
        ClusterIdentity.NONE,
        List.of(),
        Map.of(),
        Set.of());
  }
}
