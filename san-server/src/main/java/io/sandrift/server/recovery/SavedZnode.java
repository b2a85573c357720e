package io.sandrift.server.recovery;

import java.util.Objects;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * One znode in a server's saved copy of the catalog.
 *
 * @param zxid the transaction that last changed its data
 * @param changedMillis the time of that transaction, by ZooKeeper's clock
 */
public record SavedZnode(String path, byte[] data, long zxid, long changedMillis) {
  static SavedZnode of(ChildData znode) {
    return new SavedZnode(
        znode.getPath(),
        Objects.requireNonNullElse(znode.getData(), new byte[0]),
        znode.getStat().getMzxid(),
        znode.getStat().getMtime());
  }

  public SavedZnode with(String newPath, byte[] newData) {
    return new SavedZnode(newPath, newData, zxid, changedMillis);
  }
}
