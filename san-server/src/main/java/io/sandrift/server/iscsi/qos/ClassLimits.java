package io.sandrift.server.iscsi.qos;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Limits;
import io.sandrift.volume.catalog.Volume;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limits of service classes: {@code /sandrift/limits/<class>} in ZooKeeper, and a copy in
 * memory that holds while ZooKeeper is away. Safe for all threads.
 */
public final class ClassLimits implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ClassLimits.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ROOT = "/sandrift/limits";
  private static final int FORMAT = 1;
  private static final int ATTEMPTS = 20;

  /** The znode's version keeps a late event from undoing a newer change. */
  private record Stored(Limits limits, int version) {}

  private final CuratorFramework zookeeper;
  private final CuratorCache cache;
  private final Map<String, Stored> classes = new ConcurrentHashMap<>();

  public ClassLimits(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.cache = CuratorCache.build(zookeeper, ROOT);
  }

  /**
   * @param onChange told after each change; must not block
   */
  public void start(Runnable onChange) {
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forCreatesAndChanges((before, now) -> take(now))
                .forDeletes(gone -> classes.remove(ZKPaths.getNodeFromPath(gone.getPath())))
                .forAll((type, before, now) -> onChange.run())
                .build());
    cache.start();
  }

  /** From memory. */
  public Limits of(String serviceClass) {
    Stored stored = classes.get(serviceClass);
    return stored == null ? Limits.NONE : stored.limits();
  }

  /** What is in force for a volume: its own limits, completed by its class's. From memory. */
  public Limits inForce(Volume volume) {
    return volume.live().limits().orElse(of(volume.fixed().serviceClass()));
  }

  /** The classes that have any, sorted. */
  public List<String> names() {
    return classes.keySet().stream()
        .filter(name -> !of(name).equals(Limits.NONE))
        .sorted()
        .toList();
  }

  /**
   * Changes some fields of a class's limits, by compare-and-set. Blocks on ZooKeeper.
   *
   * @throws IllegalArgumentException if the result is not allowed
   * @throws CatalogException if ZooKeeper doesn't take it
   */
  public Limits change(String serviceClass, ObjectNode changes) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        Stored stored = write(ROOT + "/" + serviceClass, changes);
        remember(serviceClass, stored);
        return stored.limits();
      } catch (KeeperException.BadVersionException | KeeperException.NodeExistsException e) {
        LOG.debug("The limits of class {} were changed meanwhile", serviceClass);
      } catch (IllegalArgumentException | CatalogException e) {
        throw e;
      } catch (Exception e) {
        throw new CatalogException("the limits can't be stored in ZooKeeper: " + e, e);
      }
    }
    throw new CatalogException("the limits of class " + serviceClass + " keep changing; try again");
  }

  @Override
  public void close() {
    cache.close();
  }

  private Stored write(String path, ObjectNode changes) throws Exception {
    Stat stat = zookeeper.checkExists().forPath(path);
    ObjectNode record =
        stat == null ? JSON.createObjectNode() : parse(path, zookeeper.getData().forPath(path));
    Limits limits = Limits.read(record.setAll(changes));
    byte[] data = JSON.writeValueAsBytes(record.put("format", FORMAT).setAll(limits.json()));
    if (stat == null) {
      zookeeper.create().creatingParentsIfNeeded().forPath(path, data);
      return new Stored(limits, 0);
    }
    return new Stored(
        limits,
        zookeeper.setData().withVersion(stat.getVersion()).forPath(path, data).getVersion());
  }

  private void take(ChildData node) {
    String path = node.getPath();
    if (path.equals(ROOT)) {
      return;
    }
    try {
      remember(
          ZKPaths.getNodeFromPath(path),
          new Stored(Limits.read(parse(path, node.getData())), node.getStat().getVersion()));
    } catch (IllegalArgumentException | CatalogException e) {
      LOG.warn("Ignoring {}: {}", path, e.getMessage());
    }
  }

  private void remember(String serviceClass, Stored stored) {
    classes.merge(
        serviceClass, stored, (known, now) -> now.version() >= known.version() ? now : known);
  }

  /** A damaged record counts as empty, so that it can be set anew. */
  private static ObjectNode parse(String path, byte[] data) {
    try {
      if (JSON.readTree(data) instanceof ObjectNode record) {
        if (record.path("format").asInt() > FORMAT) {
          throw new CatalogException(path + " was written by a newer version; upgrade this server");
        }
        return record;
      }
    } catch (IOException e) {
      LOG.debug("{} is not JSON", path, e);
    }
    LOG.warn("{} is damaged; set it anew with 'sandrift volume limit --class'", path);
    return JSON.createObjectNode();
  }
}
