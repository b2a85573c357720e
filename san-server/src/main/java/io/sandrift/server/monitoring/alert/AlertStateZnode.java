package io.sandrift.server.monitoring.alert;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.json.NewerFormatException;
import io.sandrift.volume.catalog.CatalogException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link AlertState} in one znode, watches it, and updates it by compare-and-set. Safe
 * for all threads.
 */
final class AlertStateZnode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AlertStateZnode.class);
  private static final String KEY = ZnodeTree.ALERTS.znodeName();
  private static final int FORMAT = 1;

  private final ZnodeTable<AlertState> table;

  AlertStateZnode(CuratorFramework zookeeper) {
    this.table =
        ZnodeTable.single(
            zookeeper,
            Ensemble.ROOT,
            KEY,
            new ZnodeTable.Format<>(
                state -> Json.stored(FORMAT, state),
                AlertStateZnode::decode,
                CatalogException::ofTable));
  }

  /**
   * @param onChange must not block
   */
  void start(Runnable onChange) {
    table.onChange(key -> onChange.run());
    table.start();
  }

  /** The state as this server last saw it. */
  AlertState known() {
    return table.cached(KEY).orElse(AlertState.EMPTY);
  }

  /** The state in ZooKeeper now. Blocks, and works before {@link #start}. */
  AlertState read() {
    return table.read(KEY).orElse(AlertState.EMPTY);
  }

  /** Makes a change, and blocks. A change without effect on the known state costs no request. */
  void change(UnaryOperator<AlertState> change) {
    AlertState known = known();
    if (!change.apply(known).equals(known)) {
      table.update(
          KEY,
          before ->
              Optional.of(
                  change
                      .apply(before.orElse(AlertState.EMPTY))
                      .shortenedUntil(AlertStateZnode::fits)));
    }
  }

  private static boolean fits(AlertState state) {
    return Json.stored(FORMAT, state).length <= ZnodeTable.MAX_VALUE_BYTES;
  }

  @Override
  public void close() {
    table.close();
  }

  private static @Nullable AlertState decode(ChildData znode) throws NewerFormatException {
    try {
      return Json.readStored(znode.getData(), FORMAT, AlertState.class);
    } catch (NewerFormatException e) {
      throw e;
    } catch (IOException e) {
      log.warn("{} is damaged and will be rewritten: {}", znode.getPath(), e.toString());
      return null;
    }
  }
}
