package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the lineages (volumes with their snapshots and clones) that are open on this server, and
 * opens closed ones. Thread-safe; doesn't block.
 */
public interface HostedLineages {

  Optional<HostedLineage> hosted(VolumeId id);

  List<HostedLineage> allHosted();

  KnownLineages known();

  /**
   * Opens a volume if it is closed, at its other servers too, and keeps it open for a while. Fails
   * if that isn't possible within seconds.
   */
  CompletableFuture<HostedLineage> open(VolumeId id);

  /** The newest map that this server has of a volume, open or closed. */
  default Optional<PartitionMap> mapOf(VolumeId id) {
    return hosted(id)
        .map(HostedLineage::map)
        .or(() -> known().find(id).map(closed -> closed.map().unpack()));
  }

  /** The bytes in this server's store that emptying the trash is sure to free. */
  default long trashBytes() {
    return 0;
  }

  /** Asks servers that lack space for replicas to purge volumes from the trash. Doesn't block. */
  default void askForSpace(Collection<ServerId> servers) {}
}
