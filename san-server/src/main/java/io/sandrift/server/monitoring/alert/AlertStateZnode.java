package io.sandrift.server.monitoring.alert;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.zookeeper.KeeperException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link AlertState} in ZooKeeper: watched, and changed by compare-and-set. Safe for all
 * threads.
 */
final class AlertStateZnode implements AutoCloseable {
  static final String PATH = "/sandrift/alerts";

  private static final Logger log = LoggerFactory.getLogger(AlertStateZnode.class);
  private static final int FORMAT = 1;
  private static final int ATTEMPTS = 10;
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private final CuratorFramework zookeeper;
  private final CuratorCache cache;
  private volatile AlertState known = AlertState.EMPTY;

  AlertStateZnode(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.cache = CuratorCache.build(zookeeper, PATH, CuratorCache.Options.SINGLE_NODE_CACHE);
  }

  /**
   * @param onChange called on Curator's thread; must not block
   */
  void start(Runnable onChange) {
    cache
        .listenable()
        .addListener(
            (type, before, now) -> {
              known = now == null ? AlertState.EMPTY : decode(now.getData());
              onChange.run();
            });
    cache.start();
  }

  /** As it was last heard of. */
  AlertState known() {
    return known;
  }

  /** Makes a change; one that changes nothing of what is known costs no request. Blocks. */
  void change(UnaryOperator<AlertState> change) throws Exception {
    AlertState heard = known;
    if (change.apply(heard).equals(heard)) {
      return;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        write(change);
        return;
      } catch (KeeperException.BadVersionException | KeeperException.NodeExistsException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private void write(UnaryOperator<AlertState> change) throws Exception {
    Optional<ChildData> znode = Znodes.find(zookeeper, PATH);
    AlertState before = znode.map(found -> decode(found.getData())).orElse(AlertState.EMPTY);
    AlertState after = change.apply(before);
    byte[] data = JSON.writeValueAsBytes(JSON.<ObjectNode>valueToTree(after).put("format", FORMAT));
    if (znode.isEmpty()) {
      zookeeper.create().creatingParentsIfNeeded().forPath(PATH, data);
    } else if (!after.equals(before)) {
      zookeeper.setData().withVersion(znode.get().getStat().getVersion()).forPath(PATH, data);
    }
  }

  private static AlertState decode(byte[] data) {
    try {
      JsonNode tree = JSON.readTree(data);
      if (tree.required("format").asInt() > FORMAT) {
        throw new CatalogException(PATH + " was written by a newer version; upgrade this server");
      }
      return JSON.treeToValue(tree, AlertState.class);
    } catch (IOException | IllegalArgumentException e) {
      log.warn("{} is damaged, and is written anew: {}", PATH, e.toString());
      return AlertState.EMPTY;
    }
  }

  @Override
  public void close() {
    cache.close();
  }
}
