package io.sandrift.server.replication.repair;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.scrub.StoreDamage;
import io.sandrift.server.store.unit.DamagedRange;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the unverified blocks that no host has read: those whose checksums are lost, or may have
 * been outdated by a power cut. The other replicas are asked, and an unreplicated block is accepted
 * as it is. A primary also asks while a replica is out of sync, since only then can it record which
 * blocks wait for that replica. Used by one thread; blocks.
 */
final class UnverifiedBlockResolver {

  private static final Logger LOG = LoggerFactory.getLogger(UnverifiedBlockResolver.class);

  private final StoreDamage damage;
  private final HostedLineages volumes;
  private final BiConsumer<VolumeId, List<DamagedRange>> repair;
  private final BooleanSupplier isStopping;
  private final ResolverSchedule schedule;

  UnverifiedBlockResolver(
      StoreDamage damage,
      HostedLineages volumes,
      BiConsumer<VolumeId, List<DamagedRange>> repair,
      BooleanSupplier isStopping) {
    this.damage = damage;
    this.volumes = volumes;
    this.repair = repair;
    this.isStopping = isStopping;
    this.schedule =
        new ResolverSchedule(
            id -> volumes.mapOf(id).map(PartitionMap::version).orElse(-1), System.nanoTime());
  }

  /**
   * Waits for the scrubber, which resolves most unverified blocks by reading them. Returns whether
   * some are left.
   */
  boolean poll() {
    if (damage.unverifiedBlocks() > 0
        && !damage.hasUnchecked()
        && schedule.beginIfDue(System.nanoTime())) {
      try {
        for (VolumeId id : volumes.known().ids()) {
          resolve(id);
        }
      } catch (StoreException | RuntimeException e) {
        FaultHandler.reportIfBug("Checking unverified blocks", e);
        LOG.warn("Unverified blocks are checked later: {}", e.toString());
      }
      schedule.ended(System.nanoTime());
    }
    boolean hasDoubts = damage.unverifiedBlocks() > 0;
    if (!hasDoubts) {
      // A move or a scrub may bring new ones.
      schedule.reset(System.nanoTime());
    }
    return hasDoubts;
  }

  private void resolve(VolumeId id) throws StoreException {
    for (long unit : isStopping.getAsBoolean() ? Set.<Long>of() : damage.unverifiedUnits(id)) {
      schedule.tries(id);
      PartitionState entry =
          volumes.mapOf(id).map(map -> map.entry((int) (unit % map.size()))).orElse(null);
      if (entry != null && isWorthAsking(id, entry) && !isStopping.getAsBoolean()) {
        HostedLineage volume = volumes.open(id).exceptionally(FaultHandler::endOfChain).join();
        if (volume == null) {
          return;
        }
        resolve(id, unit, volume.gates().snapshotGate().lineage().views(), entry.isReplicated());
      }
    }
  }

  /** A primary that knows which writes a replica has missed keeps its volume open. */
  private boolean isWorthAsking(VolumeId id, PartitionState entry) {
    return entry.inSync().size() == entry.replicas().size() || volumes.hosted(id).isPresent();
  }

  private void resolve(VolumeId id, long unit, Map<Long, View> views, boolean isReplicated) {
    Optional<List<DamagedRange>> doubts = damage.unverifiedRanges(id, unit, views);
    if (isReplicated && doubts.isPresent() && !doubts.get().isEmpty()) {
      repair.accept(id, doubts.get());
      doubts = damage.unverifiedRanges(id, unit, views);
    }
    if (doubts.filter(left -> left.isEmpty() || !isReplicated).isPresent()) {
      damage.acceptUnverified(id, unit);
    }
  }
}
