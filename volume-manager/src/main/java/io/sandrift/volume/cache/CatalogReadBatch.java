package io.sandrift.volume.cache;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The results of one batch of ZooKeeper reads, which are applied atomically to the server's
 * in-memory copy of the catalog.
 */
final class CatalogReadBatch {
  final List<Volume> volumes = new ArrayList<>();

  /** The names that have no record any more. */
  final Set<VolumeName> gone = new HashSet<>();

  final List<PackedMap> maps = new ArrayList<>();
  final List<Lineage> lineages = new ArrayList<>();

  /** Why a record can't be read. */
  final Map<VolumeName, String> unreadableVolumes = new HashMap<>();

  final Map<VolumeId, String> unreadableLineages = new HashMap<>();
}
