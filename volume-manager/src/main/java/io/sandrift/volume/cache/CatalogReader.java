package io.sandrift.volume.cache;

import static io.sandrift.volume.catalog.LineageMembers.LINEAGES;
import static io.sandrift.volume.catalog.ZooKeeperVolumeCatalog.MAPS;
import static io.sandrift.volume.catalog.ZooKeeperVolumeCatalog.PARTITIONS;
import static io.sandrift.volume.catalog.ZooKeeperVolumeCatalog.VOLUMES;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.partition.BulkMapReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads changed volume records, partition maps and lineages (snapshot trees) from ZooKeeper into
 * the {@link CatalogCache}, a server's in-memory cache of them. A volume's map and lineage are read
 * after its record, so they are never older than the record.
 */
final class CatalogReader implements ZnodeWatch.Reader {
  static final List<String> ROOTS = List.of(VOLUMES, MAPS, LINEAGES);

  /**
   * The interval between two requests for changed maps, over the whole cluster. The loss of a
   * server changes most maps, and takeovers must not wait behind the reads of all other servers.
   */
  private static final Duration MAP_INTERVAL = Duration.ofMillis(20);

  private static final Logger log = LoggerFactory.getLogger(CatalogReader.class);

  private final CuratorFramework zookeeper;
  private final CacheContents contents;
  private final CacheListeners listeners;
  private final BulkMapReader maps;
  private volatile Duration pause = MAP_INTERVAL;

  CatalogReader(CuratorFramework zookeeper, CacheContents contents, CacheListeners listeners) {
    this.zookeeper = zookeeper;
    this.contents = contents;
    this.listeners = listeners;
    this.maps = new BulkMapReader(zookeeper, CatalogReader::report);
  }

  @Override
  public void readAll() {
    Set<VolumeName> names = new TreeSet<>(contents.unreadable().keySet());
    contents.volumes().forEach(volume -> names.add(volume.key()));
    Znodes.children(zookeeper, VOLUMES)
        .forEach(child -> parse(child, VolumeName::new).ifPresent(names::add));
    CatalogReadBatch batch = readVolumes(names);
    Set<VolumeId> lineages = new HashSet<>();
    Znodes.children(zookeeper, LINEAGES)
        .forEach(child -> parse(child, VolumeId::parse).ifPresent(lineages::add));
    finish(batch, batch.volumes, lineages);
  }

  @Override
  public void read(Collection<String> paths) {
    Set<VolumeName> names = new LinkedHashSet<>();
    Set<Volume> withChangedMap = new HashSet<>();
    Set<VolumeId> lineages = new HashSet<>();
    for (String path : paths) {
      between(VOLUMES, path, "", VolumeName::new).ifPresent(names::add);
      between(LINEAGES, path, "", VolumeId::parse).ifPresent(lineages::add);
      between(VOLUMES, path, "/" + PARTITIONS, VolumeName::new)
          .flatMap(contents::volumeAt)
          .ifPresent(withChangedMap::add);
      between(MAPS, path, "", VolumeId::parse)
          .flatMap(id -> contents.volumesOf(id).stream().findAny())
          .ifPresent(withChangedMap::add);
    }
    CatalogReadBatch batch = readVolumes(names);
    withChangedMap.addAll(batch.volumes);
    batch.volumes.forEach(volume -> lineages.add(volume.lineage()));
    finish(batch, withChangedMap, lineages);
  }

  @Override
  public boolean isPaced(String path) {
    return path.startsWith(MAPS);
  }

  @Override
  public Duration pause() {
    return pause;
  }

  private CatalogReadBatch readVolumes(Set<VolumeName> names) {
    CatalogReadBatch batch = new CatalogReadBatch();
    batch.gone.addAll(names);
    Znodes.forEach(
        zookeeper,
        names.stream().map(ZooKeeperVolumeCatalog::path).toList(),
        znode -> {
          VolumeName name = new VolumeName(lastPart(znode));
          batch.gone.remove(name);
          try {
            batch.volumes.add(ZooKeeperVolumeCatalog.decode(znode));
          } catch (CatalogException e) {
            report(znode.getPath(), e);
            batch.unreadableVolumes.put(name, String.valueOf(e.getMessage()));
          }
        });
    return batch;
  }

  private void finish(
      CatalogReadBatch batch, Collection<Volume> withChangedMap, Set<VolumeId> lineages) {
    batch.maps.addAll(maps.read(withChangedMap).values());
    Znodes.forEach(
        zookeeper,
        lineages.stream().map(LineageMembers::path).toList(),
        znode -> {
          try {
            batch.lineages.add(Lineages.decode(znode));
          } catch (CatalogException e) {
            report(znode.getPath(), e);
            batch.unreadableLineages.put(
                VolumeId.parse(lastPart(znode)), String.valueOf(e.getMessage()));
          }
        });
    listeners.notifyOf(contents.apply(batch));
    pause = MAP_INTERVAL.multipliedBy(contents.replicaCounts().size());
  }

  private static String lastPart(ChildData znode) {
    return znode.getPath().substring(znode.getPath().lastIndexOf('/') + 1);
  }

  /** Parses the name or id in a path of the form {@code root/<name>suffix}. */
  private static <T> Optional<T> between(
      String root, String path, String suffix, Function<String, T> parser) {
    int from = root.length() + 1;
    int slash = path.indexOf('/', from);
    int to = slash < 0 ? path.length() : slash;
    return path.startsWith(root + "/") && path.substring(to).equals(suffix)
        ? parse(path.substring(from, to), parser)
        : Optional.empty();
  }

  /** Returns empty for a znode that no server has made. */
  private static <T> Optional<T> parse(String text, Function<String, T> parser) {
    try {
      return Optional.of(parser.apply(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static void report(String path, CatalogException failure) {
    log.error("Skipping {}: {}", path, failure.getMessage());
  }
}
