package io.sandrift.volume.backup.format;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the name and the lineage that each volume at a target had in one of its backups. A root
 * never changes, so a search for a name needn't read it again. This takes a fraction of the memory
 * of the roots, and so reaches far more volumes than a cache of those. Safe for all threads.
 */
public final class KnownVolumes {

  /** They take about 35 MiB. The roots of further volumes are read at each search. */
  static final int MAX_VOLUMES = 100_000;

  /** What a backup says about its volume. */
  public record Identity(String name, String lineage) {
    public static Identity of(BackupRoot root) {
      return new Identity(root.volumeName(), root.lineage());
    }
  }

  private record Known(String backup, Identity identity) {}

  private final Map<String, Known> byVolume = new ConcurrentHashMap<>();

  /** Empty unless this is the volume's backup that was last remembered. */
  public Optional<Identity> identity(BackupName backup) {
    return Optional.ofNullable(byVolume.get(backup.volume()))
        .filter(known -> known.backup().equals(backup.id()))
        .map(Known::identity);
  }

  public void remember(BackupRoot root) {
    BackupName name = root.name();
    if (byVolume.size() < MAX_VOLUMES || byVolume.containsKey(name.volume())) {
      byVolume.put(name.volume(), new Known(name.id(), Identity.of(root)));
    }
  }

  /** Forgets all other volumes. */
  public void retain(Set<String> volumes) {
    byVolume.keySet().retainAll(volumes);
  }
}
