package io.sandrift.volume.catalog;

import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooKeeper;

/** Removes the watches that were set on a ZooKeeper handle, and not through Curator. */
public final class Watches {
  private Watches() {}

  /**
   * Removes a watch once ZooKeeper answers. Doesn't block.
   *
   * <p>It must not be removed locally. If such a request loses its connection, ZooKeeper 3.9's
   * client mistakes the removal's event for the disconnection event, and notifies no other watcher
   * of the disconnection. All of them would then miss the changes until the reconnection.
   */
  public static void remove(ZooKeeper session, String path, Watcher watcher, WatcherType type) {
    session.removeWatches(
        path,
        watcher,
        type,
        /* local= */ false,
        (code, same, context) -> {
          if (Code.get(code) == Code.CONNECTIONLOSS) {
            remove(session, path, watcher, type); // waits for the client's next attempt to connect
          }
        },
        null);
  }
}
