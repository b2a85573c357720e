package io.sandrift.server.replication.repair;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.scrub.Scrubber;
import io.sandrift.server.store.scrub.StoreDamage;
import io.sandrift.server.store.unit.DamagedRange;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs one disk's damaged blocks from the other replicas, on a background thread. It runs when
 * the known damage changes or a scrub ends, and also periodically, since another replica may have
 * returned. Its methods are thread-safe.
 */
public final class BlockRepairer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(BlockRepairer.class);

  private static final int MAX_LOSSES = 100;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final long TIMEOUT_SECONDS = 30;
  private static final long SHORTEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** The state that triggered a repair run. */
  private record Cause(long changes, @Nullable Instant scrubEnded) {}

  private record Round(Cause cause, long damagedBlocks, List<DamageReport.Loss> losses) {
    static final Round NONE = new Round(new Cause(0, null), 0, List.of());
  }

  private final StoreDamage damage;
  private final Scrubber scrubber;
  private final HostedLineages volumes;
  private final Replication replication;
  private final VolumeCatalog catalog;
  private final UnverifiedBlockResolver doubts;
  private final Worker thread = new Worker("block-repair");
  private final Worker doubtThread = new Worker("doubts");
  private volatile Round last = Round.NONE;

  // Owned by the thread.
  private long retryNanos;
  private long endedNanos;

  public BlockRepairer(
      ExtentStore store, HostedLineages volumes, Replication replication, VolumeCatalog catalog) {
    this.damage = store.damage();
    this.scrubber = store.scrubber();
    this.volumes = volumes;
    this.replication = replication;
    this.catalog = catalog;
    this.doubts = new UnverifiedBlockResolver(damage, volumes, this::repair, doubtThread::isClosed);
  }

  public void start() {
    OnDemandTask polls =
        thread.whileNeeded(
            POLL_INTERVAL,
            () -> {
              poll();
              return damage.blocks() > 0 || !last.equals(Round.NONE);
            });
    OnDemandTask resolving = doubtThread.whileNeeded(POLL_INTERVAL, doubts::poll);
    Runnable wake =
        () -> {
          polls.wake();
          resolving.wake();
        };
    damage.watch(wake);
    wake.run();
  }

  public DamageReport report() {
    if (damage.blocks() == 0) {
      return new DamageReport(damage.foundBlocks(), 0, false, List.of());
    }
    Round round = last;
    return new DamageReport(
        damage.foundBlocks(), round.damagedBlocks, !round.cause.equals(cause()), round.losses);
  }

  /** Stops the thread without an interrupt, which would close the store's files. */
  @Override
  public void close() {
    thread.finish();
    doubtThread.finish();
  }

  private Cause cause() {
    return new Cause(damage.changes(), scrubber.progress().ended());
  }

  private void poll() {
    if (damage.blocks() == 0) {
      last = Round.NONE;
      return;
    }
    Cause cause = cause();
    boolean hasChanged = !cause.equals(last.cause);
    if (!hasChanged && System.nanoTime() - endedNanos < retryNanos) {
      return;
    }
    try {
      last = round(cause);
    } catch (StoreException | RuntimeException e) {
      FaultHandler.reportIfBug("Repairing damaged blocks", e);
      LOG.warn("Damaged blocks can't be repaired now", e);
      last = new Round(cause, damage.blocks(), last.losses);
    }
    retryNanos = hasChanged ? SHORTEST_RETRY_NANOS : Math.min(2 * retryNanos, LONGEST_RETRY_NANOS);
    endedNanos = System.nanoTime();
  }

  private Round round(Cause cause) throws StoreException {
    List<DamageReport.Loss> losses = new ArrayList<>();
    ViewNames names = new ViewNames(catalog);
    long blocks = 0;
    for (VolumeId id : volumes.known().ids()) {
      if (volumes.hosted(id).isEmpty() && !damage.units(id).isEmpty()) {
        volumes.open(id).exceptionally(FaultHandler::endOfChain).join();
      }
    }
    for (HostedLineage volume : volumes.allHosted()) {
      Lineage lineage = volume.gates().snapshotGate().lineage();
      for (long unit : damage.units(lineage.id())) {
        if (thread.isClosed()) {
          return last;
        }
        for (DamagedRange left : repair(lineage, unit)) {
          blocks += left.length() / BlockMasks.BYTES;
          if (losses.size() < MAX_LOSSES) {
            losses.add(
                new DamageReport.Loss(
                    names.of(lineage, left.views()),
                    unit * volume.layout().unitBytes() + left.offset(),
                    left.length()));
          }
        }
      }
    }
    return new Round(cause, blocks, List.copyOf(losses));
  }

  /** Returns the ranges that are still damaged. */
  private List<DamagedRange> repair(Lineage lineage, long unit) {
    Map<Long, View> views = lineage.views();
    repair(lineage.id(), damage.ranges(lineage.id(), unit, views));
    return damage.ranges(lineage.id(), unit, views);
  }

  private void repair(VolumeId id, List<DamagedRange> ranges) {
    for (DamagedRange range : ranges) {
      replication
          .repair(id, range)
          .completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join();
    }
  }
}
