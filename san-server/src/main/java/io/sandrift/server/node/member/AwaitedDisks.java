package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * The information that a reinstalled machine needs to unlock and recognise its old disks, before it
 * knows which server it was. It consists of the cluster's disk encryption keys, and the ids of the
 * data directories to which the disks may belong.
 *
 * @param dataIds the data directory ids of the servers whose machines are down; null while the
 *     catalog is lost
 */
public record AwaitedDisks(List<String> keys, @Nullable Set<String> dataIds) {
  /** Blocks. */
  static AwaitedDisks read(CuratorFramework zookeeper, EnsembleState ensemble) {
    List<String> keys = DiskKeys.read(zookeeper).keys();
    if (ClusterIdentity.read(zookeeper).equals(ClusterIdentity.NONE)) {
      return new AwaitedDisks(keys, null);
    }
    List<String> absent =
        Znodes.children(zookeeper, DeletionMarks.SERVERS).stream()
            .filter(name -> ensemble.roster().named(name).filter(ensemble::runs).isEmpty())
            .map(name -> DeletionMarks.SERVERS + "/" + name)
            .toList();
    return new AwaitedDisks(
        keys,
        Znodes.read(zookeeper, absent).stream()
            .map(znode -> new String(znode.getData(), StandardCharsets.US_ASCII))
            .collect(Collectors.toSet()));
  }

  public boolean includes(DiskLabel label) {
    return dataIds == null || dataIds.contains(label.dataId().toString());
  }

  @Override
  public String toString() {
    return "the disks of " + dataIds;
  }
}
