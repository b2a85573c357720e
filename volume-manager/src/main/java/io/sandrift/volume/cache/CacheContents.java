package io.sandrift.volume.cache;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory data of the {@link CatalogCache}: volumes, partition maps and lineages, with their
 * indexes. A map or record that becomes unreadable stays as it was last read. Safe for all threads;
 * no I/O.
 */
final class CacheContents {
  /** The changes that a batch has made. */
  record Differences(
      List<Consumer<VolumeListener>> volumes, List<PackedMap> maps, List<Lineage> lineages) {}

  private final Map<VolumeName, Volume> byName = new HashMap<>();
  private final Map<VolumeName, Volume> byKey = new HashMap<>();
  private final Map<VolumeName, Volume> byTarget = new HashMap<>();
  private final Map<VolumeId, Volume> deleted = new HashMap<>();
  private final Map<VolumeId, Volume> byId = new HashMap<>();
  private final Map<VolumeId, List<Volume>> byLineage = new HashMap<>();
  private final Map<VolumeId, PackedMap> maps = new HashMap<>();
  private final Map<VolumeId, Lineage> lineages = new HashMap<>();
  private final Map<ServerId, Long> replicaCounts = new HashMap<>();
  private final Map<ServerId, Long> replicatedMaps = new HashMap<>();
  private final Map<VolumeName, String> unreadableVolumes = new HashMap<>();
  private final Map<VolumeId, String> unreadableLineages = new HashMap<>();

  /** Built on demand, so that a change doesn't copy the list of all volumes. */
  private @Nullable List<Volume> sorted;

  synchronized Optional<Volume> volume(VolumeName name) {
    return Optional.ofNullable(byName.get(name));
  }

  synchronized Optional<Volume> volume(VolumeId id) {
    return Optional.ofNullable(byId.get(id));
  }

  synchronized Optional<Volume> volumeAt(VolumeName key) {
    return Optional.ofNullable(byKey.get(key));
  }

  synchronized Optional<Volume> volumeOfTarget(VolumeName target) {
    return Optional.ofNullable(byTarget.get(target));
  }

  synchronized List<Volume> deleted() {
    return List.copyOf(deleted.values());
  }

  synchronized List<Volume> volumes() {
    if (sorted == null) {
      sorted = byKey.values().stream().sorted(Comparator.comparing(Volume::name)).toList();
    }
    return sorted;
  }

  synchronized List<Volume> volumesOf(VolumeId lineage) {
    return byLineage.getOrDefault(lineage, List.of());
  }

  synchronized Optional<PackedMap> map(VolumeId lineage) {
    return Optional.ofNullable(maps.get(lineage));
  }

  synchronized Lineage lineage(VolumeId id) {
    String failure = unreadableLineages.get(id);
    if (failure != null) {
      throw new DamagedCatalogException(failure);
    }
    Lineage found = lineages.get(id);
    return found == null ? Lineage.plain(id) : found;
  }

  synchronized List<Lineage> lineages() {
    return List.copyOf(lineages.values());
  }

  synchronized Map<ServerId, Long> replicaCounts() {
    return Map.copyOf(replicaCounts);
  }

  synchronized Set<ServerId> replicaHolders() {
    return Set.copyOf(replicatedMaps.keySet());
  }

  synchronized Map<VolumeName, String> unreadable() {
    return new TreeMap<>(unreadableVolumes);
  }

  synchronized Differences apply(CatalogReadBatch batch) {
    Differences differences =
        new Differences(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    batch.volumes.forEach(volume -> putVolume(volume, differences));
    batch.gone.forEach(name -> remove(name, differences));
    batch.maps.forEach(map -> putMap(map, differences));
    batch.lineages.forEach(lineage -> putLineage(lineage, differences));
    unreadableVolumes.putAll(batch.unreadableVolumes);
    unreadableLineages.putAll(batch.unreadableLineages);
    return differences;
  }

  private void putVolume(Volume volume, Differences differences) {
    unreadableVolumes.remove(volume.key());
    Volume before = byKey.get(volume.key());
    if (volume.equals(before)) {
      return;
    }
    if (before != null && before.id().equals(volume.id())) {
      unindex(before);
      differences.volumes().add(listener -> listener.changed(before, volume));
    } else {
      remove(volume.key(), differences);
      differences.volumes().add(listener -> listener.added(volume));
    }
    byKey.put(volume.key(), volume);
    byName.put(volume.name(), volume);
    byTarget.put(volume.status().target(), volume);
    if (volume.isDeleted()) {
      deleted.put(volume.id(), volume);
    }
    byId.put(volume.id(), volume);
    List<Volume> members = relativesOf(volume);
    members.add(volume);
    members.sort(Comparator.comparing(Volume::name));
    byLineage.put(volume.lineage(), List.copyOf(members));
    sorted = null;
  }

  /** Another volume may have taken its name or target earlier in the same batch. */
  private void unindex(Volume volume) {
    byName.remove(volume.name(), volume);
    byTarget.remove(volume.status().target(), volume);
    deleted.remove(volume.id());
  }

  private void remove(VolumeName key, Differences differences) {
    unreadableVolumes.remove(key);
    Volume volume = byKey.remove(key);
    if (volume == null) {
      return;
    }
    unindex(volume);
    byId.remove(volume.id());
    List<Volume> relatives = relativesOf(volume);
    if (relatives.isEmpty()) {
      byLineage.remove(volume.lineage());
      lineages.remove(volume.lineage());
      unreadableLineages.remove(volume.lineage());
      removeMap(volume.lineage());
    } else {
      byLineage.put(volume.lineage(), List.copyOf(relatives));
    }
    sorted = null;
    differences.volumes().add(listener -> listener.removed(volume));
  }

  private List<Volume> relativesOf(Volume volume) {
    List<Volume> relatives = new ArrayList<>(volumesOf(volume.lineage()));
    relatives.removeIf(other -> other.id().equals(volume.id()));
    return relatives;
  }

  private void putMap(PackedMap map, Differences differences) {
    PackedMap before = maps.get(map.volume());
    boolean isKnown = before != null && before.isSameAs(map);
    if (isKnown || !byLineage.containsKey(map.volume())) {
      return;
    }
    removeMap(map.volume());
    maps.put(map.volume(), map);
    count(map, 1);
    differences.maps().add(map);
  }

  private void removeMap(VolumeId lineage) {
    PackedMap map = maps.remove(lineage);
    if (map != null) {
      count(map, -1);
    }
  }

  private void count(PackedMap map, long sign) {
    for (ServerId server : map.servers()) {
      replicaCounts.merge(server, sign * map.replicasAt(server), Long::sum);
      replicaCounts.remove(server, 0L);
      replicatedMaps.merge(server, map.isReplicated() ? sign : 0, Long::sum);
      replicatedMaps.remove(server, 0L);
    }
  }

  private void putLineage(Lineage lineage, Differences differences) {
    unreadableLineages.remove(lineage.id());
    if (byLineage.containsKey(lineage.id()) && !lineage.equals(lineages.get(lineage.id()))) {
      lineages.put(lineage.id(), lineage);
      differences.lineages().add(lineage);
    }
  }
}
