package io.sandrift.server.recovery;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.data.Stat;

/**
 * One server's copy of the catalog, or a change to it. The copy has every change up to {@code
 * zxid}, except that partition maps may lag. Immutable.
 *
 * @param zxid the newest transaction that has changed the catalog
 * @param seenMillis the latest time at which the server is known to have reached this ZooKeeper
 * @param counters the counters of all servers, as last read
 * @param removed the paths that a change deletes; empty in a whole copy
 */
public record SavedCatalog(
    ClusterIdentity identity,
    long zxid,
    long seenMillis,
    Map<ServerId, Long> counters,
    NavigableMap<String, SavedZnode> znodes,
    List<String> removed) {
  /** The copy of a server that has saved none. */
  public static final SavedCatalog NONE =
      new SavedCatalog(
          ClusterIdentity.NONE, 0, 0, Map.of(), Collections.emptyNavigableMap(), List.of());

  /** Reads the whole catalog from ZooKeeper. Blocks. */
  public static SavedCatalog read(CuratorFramework zookeeper) {
    List<ChildData> all = readZnodes(zookeeper);
    return of(ClusterIdentity.read(zookeeper), all, List.of());
  }

  static List<ChildData> readZnodes(CuratorFramework zookeeper) {
    List<ChildData> all = new ArrayList<>();
    for (List<String> level = CatalogPaths.SAVED; !level.isEmpty(); ) {
      List<ChildData> found = Znodes.read(zookeeper, level);
      all.addAll(found);
      level = ZnodeTrees.children(zookeeper, found).stream().filter(CatalogPaths::isSaved).toList();
    }
    return all;
  }

  /** The transaction that last changed a znode or its list of children, where a deletion shows. */
  static long lastChange(Stat znode) {
    return Math.max(znode.getMzxid(), znode.getPzxid());
  }

  /** The change that these znodes and deletions make. */
  static SavedCatalog of(ClusterIdentity identity, List<ChildData> found, List<String> removed) {
    NavigableMap<String, SavedZnode> znodes = new TreeMap<>();
    long zxid = 0;
    long millis = 0;
    for (ChildData znode : found) {
      znodes.put(znode.getPath(), SavedZnode.of(znode));
      zxid = Math.max(zxid, lastChange(znode.getStat()));
      millis = Math.max(millis, znode.getStat().getMtime());
    }
    return new SavedCatalog(identity, zxid, millis, Map.of(), znodes, removed);
  }

  /** The whole copy that results from a first one and its changes. */
  static SavedCatalog merged(List<SavedCatalog> changes) {
    NavigableMap<String, SavedZnode> znodes = new TreeMap<>();
    Map<ServerId, Long> counters = new HashMap<>();
    long zxid = 0;
    long millis = 0;
    for (SavedCatalog change : changes) {
      change.removed.forEach(znodes::remove);
      znodes.putAll(change.znodes);
      counters.putAll(change.counters);
      zxid = Math.max(zxid, change.zxid);
      millis = Math.max(millis, change.seenMillis);
    }
    return new SavedCatalog(changes.get(0).identity, zxid, millis, counters, znodes, List.of());
  }

  /** The znodes beneath a path, at any depth. */
  public Collection<SavedZnode> beneath(String path) {
    return znodes.subMap(path + "/", path + "0").values();
  }

  public boolean hasVolumes() {
    return !beneath(ZooKeeperVolumeCatalog.VOLUMES).isEmpty();
  }

  public byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.write(identity.encode());
      out.writeLong(zxid);
      out.writeLong(seenMillis);
      out.writeInt(counters.size());
      for (Map.Entry<ServerId, Long> counter : counters.entrySet()) {
        out.writeUTF(counter.getKey().value());
        out.writeLong(counter.getValue());
      }
      out.writeInt(znodes.size());
      for (SavedZnode znode : znodes.values()) {
        out.writeUTF(znode.path());
        out.writeLong(znode.zxid());
        out.writeLong(znode.changedMillis());
        out.writeInt(znode.data().length);
        out.write(znode.data());
      }
      out.writeInt(removed.size());
      for (String path : removed) {
        out.writeUTF(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * @throws CatalogException if the bytes are of a newer format
   */
  public static SavedCatalog decode(InputStream bytes) throws IOException {
    DataInputStream in = new DataInputStream(bytes);
    ClusterIdentity identity =
        ClusterIdentity.decode(ByteBuffer.wrap(in.readNBytes(ClusterIdentity.BYTES)));
    long zxid = in.readLong();
    long seenMillis = in.readLong();
    Map<ServerId, Long> counters = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      counters.put(new ServerId(in.readUTF()), in.readLong());
    }
    NavigableMap<String, SavedZnode> znodes = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      String path = in.readUTF();
      long changed = in.readLong();
      long changedMillis = in.readLong();
      znodes.put(path, new SavedZnode(path, in.readNBytes(in.readInt()), changed, changedMillis));
    }
    List<String> removed = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      removed.add(in.readUTF());
    }
    return new SavedCatalog(identity, zxid, seenMillis, counters, znodes, removed);
  }
}
