package io.sandrift.server.recovery.rebuild;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.NameIndex;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.partition.MapRecords;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.data.Stat;

/**
 * An editable in-memory copy of the catalog (the record of volumes and where their data are). A
 * recovery of ZooKeeper's contents assembles the new catalog in it, one lineage (a volume with its
 * snapshots and clones) at a time. For one thread; no I/O.
 */
final class CatalogDraft {

  /** The characters of a taken name that are kept; the rest is left for a suffix. */
  private static final int NAME_CHARACTERS_KEPT = 50;

  private final NavigableMap<String, SavedZnode> znodes;
  private final Map<VolumeId, List<Volume>> lineages = new TreeMap<>();

  /** The lineages from another catalog, whose volumes give way when names clash. */
  private final Set<VolumeId> taken = new HashSet<>();

  /** A volume whose record can't be read belongs to no lineage, and stays as it is. */
  CatalogDraft(SavedCatalog catalog) {
    znodes = new TreeMap<>(catalog.znodes());
    for (SavedZnode znode : catalog.beneath(ZooKeeperVolumeCatalog.VOLUMES)) {
      if (ZKPaths.getPathAndNode(znode.path()).getPath().equals(ZooKeeperVolumeCatalog.VOLUMES)) {
        decode(znode)
            .ifPresent(
                volume ->
                    lineages
                        .computeIfAbsent(volume.lineage(), id -> new ArrayList<>())
                        .add(volume));
      }
    }
  }

  private static Optional<Volume> decode(SavedZnode znode) {
    try {
      return Optional.of(
          ZooKeeperVolumeCatalog.decode(new ChildData(znode.path(), new Stat(), znode.data())));
    } catch (CatalogException e) {
      return Optional.empty();
    }
  }

  /** All znodes, each parent before its children. */
  NavigableMap<String, SavedZnode> znodes() {
    return znodes;
  }

  List<VolumeId> lineages() {
    return List.copyOf(lineages.keySet());
  }

  List<Volume> volumesOf(VolumeId lineage) {
    return lineages.getOrDefault(lineage, List.of());
  }

  /** The names of a znode's children. */
  List<String> children(String path) {
    return beneath(path).stream()
        .map(znode -> znode.path().substring(path.length() + 1))
        .filter(name -> !name.contains("/"))
        .toList();
  }

  /** The znode with the lineage's map. A catalog saved by 0.7 may have it beneath a volume. */
  Optional<SavedZnode> mapZnode(VolumeId lineage) {
    return Stream.concat(
            Stream.of(ZooKeeperVolumeCatalog.mapPath(lineage)),
            volumesOf(lineage).stream()
                .map(
                    volume ->
                        ZooKeeperVolumeCatalog.path(volume.key())
                            + "/"
                            + ZooKeeperVolumeCatalog.PARTITIONS))
        .map(znodes::get)
        .filter(znode -> znode != null && MapRecords.decode(znode.data()).isPresent())
        .findFirst();
  }

  /** None if the lineage has no map yet. */
  List<PartitionState> entries(VolumeId lineage) {
    return mapZnode(lineage)
        .flatMap(znode -> MapRecords.decode(znode.data()))
        .map(PartitionMap::entries)
        .orElse(List.of());
  }

  Set<ServerId> holders(VolumeId lineage) {
    return MissingDisk.without(
        entries(lineage).stream().flatMap(entry -> entry.replicas().stream()).distinct().toList());
  }

  /** All znodes that describe a lineage and its volumes. */
  List<SavedZnode> znodesOf(VolumeId lineage) {
    List<String> paths =
        new ArrayList<>(
            List.of(
                ZooKeeperVolumeCatalog.mapPath(lineage),
                LineageMembers.path(lineage),
                DamageMarks.path(lineage)));
    for (Volume volume : volumesOf(lineage)) {
      String record = ZooKeeperVolumeCatalog.path(volume.key());
      paths.addAll(
          List.of(
              record,
              ZnodeTree.ACCESS.path() + "/" + volume.id(),
              ZnodeTree.IMPORTS.path() + "/" + volume.id(),
              ZooKeeperVolumeCatalog.SCHEDULES + "/" + volume.id()));
      beneath(record).forEach(child -> paths.add(child.path()));
    }
    return paths.stream().filter(znodes::containsKey).map(znodes::get).toList();
  }

  void put(SavedZnode znode) {
    znodes.put(znode.path(), znode);
  }

  void remove(VolumeId lineage) {
    znodesOf(lineage).forEach(znode -> znodes.remove(znode.path()));
    lineages.remove(lineage);
  }

  /** Replaces a lineage by the other catalog's. A volume whose key is taken gets a suffix. */
  void take(VolumeId lineage, CatalogDraft other) {
    remove(lineage);
    for (Volume volume : List.copyOf(other.volumesOf(lineage))) {
      if (znodes.containsKey(ZooKeeperVolumeCatalog.path(volume.key()))) {
        other.rename(volume);
      }
    }
    other.znodesOf(lineage).forEach(this::put);
    lineages.put(lineage, other.volumesOf(lineage));
    taken.add(lineage);
  }

  /** Adds the index of names, which servers don't save. No two volumes keep the same name. */
  void indexNames() {
    List<ChildData> records =
        lineages.values().stream()
            .flatMap(List::stream)
            .sorted(Comparator.comparing(volume -> taken.contains(volume.lineage())))
            .map(
                volume ->
                    Objects.requireNonNull(znodes.get(ZooKeeperVolumeCatalog.path(volume.key()))))
            .map(znode -> new ChildData(znode.path(), new Stat(), znode.data()))
            .toList();
    NameIndex.rebuilt(records).forEach((path, data) -> put(new SavedZnode(path, data, 0, 0)));
    for (List<Volume> volumes : lineages.values()) {
      volumes.replaceAll(
          volume ->
              decode(Objects.requireNonNull(znodes.get(ZooKeeperVolumeCatalog.path(volume.key()))))
                  .orElseThrow());
    }
  }

  private void rename(Volume volume) {
    String old = volume.key().value();
    VolumeName name =
        new VolumeName(
            old.substring(0, Math.min(old.length(), NAME_CHARACTERS_KEPT)).replace('~', '.')
                + "-"
                + Integer.toHexString(volume.id().hashCode()));
    String from = ZooKeeperVolumeCatalog.path(volume.key());
    String to = ZooKeeperVolumeCatalog.path(name);
    for (SavedZnode child : List.copyOf(beneath(from))) {
      znodes.remove(child.path());
      put(child.with(to + child.path().substring(from.length()), child.data()));
    }
    SavedZnode record = named(Objects.requireNonNull(znodes.remove(from)), to, volume.id(), name);
    put(record);
    znodes.computeIfPresent(
        LineageMembers.path(volume.lineage()),
        (path, znode) -> named(znode, path, volume.id(), name));
    volumesOf(volume.lineage())
        .replaceAll(each -> each.equals(volume) ? decode(record).orElseThrow() : each);
  }

  /** Changes the name beside that id, in a volume's record or among a lineage's volumes. */
  private static SavedZnode named(SavedZnode znode, String path, VolumeId id, VolumeName name) {
    try {
      JsonNode json = Json.MAPPER.readTree(znode.data());
      for (JsonNode volume : json.has("volumes") ? json.path("volumes") : List.of(json)) {
        if (volume.path("id").asText().equals(id.toString())) {
          ((ObjectNode) volume).put("name", name.value());
        }
      }
      return znode.with(path, json.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new DamagedCatalogException(znode.path() + " can't be read: " + e, e);
    }
  }

  private Collection<SavedZnode> beneath(String path) {
    return znodes.subMap(path + "/", path + "0").values();
  }
}
