package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.ZnodeTrees;
import io.sandrift.volume.catalog.Znodes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;

/**
 * Exchanges each waiting server's {@link SavedCatalogReport} through ZooKeeper. A report is
 * compressed, and split into ephemeral znodes {@code <server>.<number>}. The znode {@code <server>}
 * is written last, and holds their count. Blocks.
 */
final class SavedCatalogReports {
  private static final String ROOT = ZnodeTree.RECOVERY.path();
  private static final int PART_BYTES = 512 << 10;

  private final CuratorFramework zookeeper;

  SavedCatalogReports(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
  }

  /** Whether this session has handed in that server's report. */
  boolean has(ServerId server) {
    return Znodes.find(zookeeper, path(server))
        .filter(znode -> znode.getStat().getEphemeralOwner() == ZnodeTrees.session(zookeeper))
        .isPresent();
  }

  void put(SavedCatalogReport report) {
    ZnodeTrees.asking(
        () -> {
          ByteArrayOutputStream bytes = new ByteArrayOutputStream();
          try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(bytes))) {
            out.writeBoolean(report.isAhead());
            out.writeLong(report.counter());
            out.write(report.catalog().encode());
          }
          byte[] all = bytes.toByteArray();
          String path = path(report.server());
          zookeeper.delete().quietly().forPath(path);
          int parts = 0;
          for (int from = 0; from < all.length; from += PART_BYTES) {
            replace(
                path + "." + parts++,
                Arrays.copyOfRange(all, from, Math.min(all.length, from + PART_BYTES)));
          }
          replace(path, ByteBuffer.allocate(Integer.BYTES).putInt(parts).array());
          return parts;
        });
  }

  List<SavedCatalogReport> all() {
    List<SavedCatalogReport> reports = new ArrayList<>();
    for (String name : new TreeSet<>(Znodes.children(zookeeper, ROOT))) {
      if (!name.contains(".")) {
        ZnodeTrees.asking(() -> read(new ServerId(name))).ifPresent(reports::add);
      }
    }
    return reports;
  }

  /** Empty if the server has gone meanwhile. */
  private Optional<SavedCatalogReport> read(ServerId server) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      int parts = ByteBuffer.wrap(zookeeper.getData().forPath(path(server))).getInt();
      for (int part = 0; part < parts; part++) {
        bytes.write(zookeeper.getData().forPath(path(server) + "." + part));
      }
    } catch (KeeperException.NoNodeException e) {
      return Optional.empty();
    }
    try (InputStream unpacked =
        new GZIPInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
      // Read to the end first, where the checksum is.
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(unpacked.readAllBytes()));
      return Optional.of(
          new SavedCatalogReport(server, in.readBoolean(), in.readLong(), SavedCatalog.decode(in)));
    }
  }

  private void replace(String path, byte[] data) throws Exception {
    zookeeper.delete().quietly().forPath(path);
    zookeeper.create().creatingParentsIfNeeded().withMode(CreateMode.EPHEMERAL).forPath(path, data);
  }

  private static String path(ServerId server) {
    return ROOT + "/" + server;
  }
}
