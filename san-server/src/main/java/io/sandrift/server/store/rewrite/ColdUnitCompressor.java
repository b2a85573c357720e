package io.sandrift.server.store.rewrite;

import io.sandrift.load.task.Worker;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.health.BackgroundThrottle;
import io.sandrift.server.store.health.DiskHealth;
import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.server.store.index.Lineages;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.scrub.StoreDamage;
import io.sandrift.server.store.sync.SyncStatus;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.server.store.unit.VolumeSlots;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that compresses a store's cold stripe units, and decompresses those of lineages whose
 * compression was switched off. It passes over each lineage once in a period, also over closed
 * ones.
 *
 * <p>A period is an hour at most on a disk that is filling up, where space matters more than speed.
 * Such a disk decompresses nothing in the background.
 *
 * <p>It does nothing after a failed sync, also once the server has restarted. A free slot may have
 * a sector that can't be written, and a rewrite into it would fail the disk again at each start.
 */
public final class ColdUnitCompressor {
  private static final Logger LOG = LoggerFactory.getLogger(ColdUnitCompressor.class);

  /** So many units share a sync. Hosts' flushes wait for it. */
  static final int BATCH_UNITS = 8;

  private static final Duration SCARCE_PERIOD = Duration.ofHours(1);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(10);

  /** While hosts use the disk, a pause takes so many times as long as the batch before it. */
  private static final int PAUSE_FACTOR = 19;

  private static final int SCARCE_PAUSE_FACTOR = 2;
  private static final long PAUSE_STEP_NANOS = Duration.ofMillis(200).toNanos();

  /**
   * The reason for a pass. Another is due when that changes.
   *
   * @param left what is compressed here, if the policy is to decompress
   * @param damageChanges the store's, if anything is left: a unit with a lost frame is skipped, and
   *     its repair leaves the savings as they were
   */
  private record Cause(
      StoreCompression.Policy policy, long period, Savings left, long damageChanges) {}

  /** What tells the compressor when to pause, to stop, or to rewrite damaged units. */
  public record Disk(
      Path directory, DiskMeter meter, DiskHealth health, SyncStatus status, StoreDamage damage) {}

  private final Lineages<UnitRewriter> lineages;
  private final Disk disk;
  private final StoreCompression compression;
  private final Duration coldAfter;
  private final Function<VolumeId, StoreCompression.Policy> policies;
  private final BackgroundThrottle throttle;
  private final Worker thread = new Worker("store-compress");

  // Owned by the thread.
  private final Map<VolumeId, Cause> passes = new HashMap<>();
  private long period;
  private long periodBeganNanos = System.nanoTime();
  private long seenDamage;

  ColdUnitCompressor(
      StoreCompression compression,
      Lineages<UnitRewriter> lineages,
      Disk disk,
      Duration coldAfter,
      Function<VolumeId, StoreCompression.Policy> policies) {
    this.lineages = lineages;
    this.disk = disk;
    this.compression = compression;
    this.coldAfter = coldAfter;
    this.policies = policies;
    this.throttle = new BackgroundThrottle(disk.meter);
  }

  void start() {
    if (disk.status.followsFailedSync()) {
      LOG.warn(
          "After a failed sync, {} isn't compressed or decompressed in the background; check the disk, then reboot",
          disk.directory);
    }
    thread.every(min(MAX_POLL_INTERVAL, coldAfter.dividedBy(4)), this::poll);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Does all that is due. Called by the thread, or instead of {@link #start}. */
  public void poll() {
    if (hasLasted(coldAfter) || (hasLasted(SCARCE_PERIOD) && compression.isSpaceScarce())) {
      compression.beginPeriod();
      period++;
      periodBeganNanos = System.nanoTime();
    }
    if (!isWorking()) {
      return;
    }
    compression.compressArrivals();
    rewriteDamaged();
    passes.keySet().removeIf(id -> lineages.find(id).isEmpty());
    for (UnitRewriter lineage : lineages.all()) {
      Cause cause = causeOf(lineage);
      if (!cause.equals(passes.get(lineage.id())) && isWorking() && pass(lineage, cause)) {
        passes.put(lineage.id(), cause);
      }
    }
  }

  private boolean hasLasted(Duration time) {
    return System.nanoTime() - periodBeganNanos >= time.toNanos();
  }

  private boolean isWorking() {
    return !thread.isClosed() && !disk.health.hasFailed() && !disk.status.followsFailedSync();
  }

  private Cause causeOf(UnitRewriter lineage) {
    StoreCompression.Policy policy = policies.apply(lineage.id());
    Savings left =
        policy == StoreCompression.Policy.DECOMPRESS
            ? compression.savings(lineage.id())
            : Savings.NONE;
    return new Cause(policy, period, left, left.isAny() ? disk.damage.changes() : 0);
  }

  /** Returns false if it is to be repeated at the next poll. */
  private boolean pass(UnitRewriter lineage, Cause cause) {
    VolumeSlots slots = lineage.io().records().slots();

    if (cause.policy == StoreCompression.Policy.COMPRESS && period > 0 && lineage.canCompress()) {
      LongPredicate isDue =
          slot -> slots.ages().isWorthTrying(slot) && !slots.compressed().contains(slot);
      inBatches(lineage, cause, isDue, lineage::compress);
    } else if (cause.left.isAny()) {
      inBatches(lineage, cause, slots.compressed()::contains, units -> decompress(lineage, units));
      return !compression.isSpaceScarce();
    }
    return true;
  }

  private boolean decompress(UnitRewriter rewriter, List<Long> units) {
    return units.stream()
        .allMatch(
            unit -> !compression.isSpaceScarce() && rewriter.decompress(unit) != IoStatus.NO_SPACE);
  }

  /**
   * @param isDue tests a main extent
   * @param work returns false to end the pass
   */
  private void inBatches(
      UnitRewriter lineage, Cause cause, LongPredicate isDue, Predicate<List<Long>> work) {
    UnitRecords records = lineage.io().records();
    for (long from = 0; isWorking() && policies.apply(lineage.id()) == cause.policy; ) {
      long first = from;
      List<Long> batch = records.scan(() -> find(records, first, isDue));
      long began = System.nanoTime();
      if (batch.isEmpty() || !work.test(batch)) {
        return;
      }
      pauseAfter(began);
      compression.compressArrivals();
      from = batch.get(batch.size() - 1) + 1;
    }
  }

  private List<Long> find(UnitRecords records, long first, LongPredicate isDue) {
    List<Long> units = new ArrayList<>();
    for (long unit = records.nextAllocated(first);
        unit >= 0 && units.size() < BATCH_UNITS && !thread.isClosed();
        unit = records.nextAllocated(unit + 1)) {
      long mainExtent = records.mainExtent(unit);
      if (mainExtent != UnitMap.NONE && isDue.test(mainExtent)) {
        units.add(unit);
      }
    }
    return units;
  }

  /** The pause ends early once the disk is idle. */
  private void pauseAfter(long began) {
    long now = System.nanoTime();
    long end =
        now + (now - began) * (compression.isSpaceScarce() ? SCARCE_PAUSE_FACTOR : PAUSE_FACTOR);
    for (;
        end - now > 0 && throttle.isDiskBusy(now) && !thread.isClosed();
        now = System.nanoTime()) {
      LockSupport.parkNanos(Math.min(PAUSE_STEP_NANOS, end - now));
    }
  }

  /**
   * Rewrites the units whose damage has cost no data, as in a header or behind the last frame. No
   * repair from another copy would ever reach those blocks.
   */
  private void rewriteDamaged() {
    StoreDamage damage = disk.damage;
    long changes = damage.changes() + period;
    if (changes == seenDamage || damage.blocks() == 0) {
      return;
    }
    seenDamage = changes;
    try {
      for (UnitRewriter lineage : lineages.all()) {
        if (compression.savings(lineage.id()).isAny()) {
          damage.units(lineage.id()).stream()
              .takeWhile(unit -> isWorking())
              .forEach(lineage::renew);
        }
      }
    } catch (StoreException e) {
      LOG.warn("Damaged compressed data can't be rewritten now", e);
    }
  }

  boolean close(Duration timeout) {
    thread.close();
    return thread.awaitEnd(timeout);
  }
}
