package io.sandrift.server.balance;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.store.DiskMeter;
import io.sandrift.server.store.PartitionHeat;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.catalog.VolumeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The activity of one open disk, and the heat of its copies. Used by one thread. */
final class DiskGauge {

  private static final double SMOOTHING_SECONDS = 8;

  /** A copy with fewer accesses a second is forgotten. */
  private static final double COLD = 0.02;

  /**
   * So is one that gets none where this many were due: a burst that is over is no reason to move.
   */
  private static final double MISSED_ACCESSES = 8;

  /** Accesses and the time that they took, both fading. So a copy's first rate is right at once. */
  static final class Heat {
    private double reads;
    private double writes;
    private double seconds;
    private boolean isUsed;

    double reads() {
      return reads / Math.max(1, seconds);
    }

    double writes() {
      return writes / Math.max(1, seconds);
    }

    double sum() {
      return reads() + writes();
    }
  }

  private final Disk disk;
  private final Supplier<List<Long>> device;
  private final Map<PartitionId, Heat> heats = new HashMap<>();
  private final SpeedTest test = new SpeedTest();
  private DiskMeter.Totals totals;
  private List<Long> counted;
  private volatile Activity activity = Activity.NONE;

  /**
   * @param device see {@link DiskService#deviceAccesses}
   */
  DiskGauge(Disk disk, Supplier<List<Long>> device) {
    this.disk = disk;
    this.device = device;
    this.totals = disk.store().meter().totals();
    this.counted = counters();
  }

  /** Reads and writes count apart, since a disk may have a quota for each. */
  private List<Long> counters() {
    DiskMeter.Totals now = disk.store().meter().totals();
    return Stream.concat(Stream.of(now.reads(), now.writes()), device.get().stream()).toList();
  }

  /**
   * Ends a window of measuring.
   *
   * @param isHere whether a copy is still on this disk
   */
  void measure(List<HostedLineage> open, Predicate<PartitionId> isHere) {
    DiskMeter.Totals now = disk.store().meter().totals();
    List<Long> counters = counters();
    double seconds = Math.max(1, now.atNanos() - totals.atNanos()) / 1e9;
    if (now.reads() + now.writes() > totals.reads() + totals.writes()) {
      open.forEach(this::addHeat);
    }
    double fade = Math.exp(-Math.min(seconds, SMOOTHING_SECONDS) / SMOOTHING_SECONDS);
    for (Heat heat : heats.values()) {
      if (!heat.isUsed && heat.sum() * seconds > MISSED_ACCESSES) {
        heat.reads = 0;
        heat.writes = 0;
      }
      heat.isUsed = false;
      heat.reads *= fade;
      heat.writes *= fade;
      heat.seconds = (heat.seconds + seconds) * fade;
    }
    heats.entrySet().removeIf(copy -> copy.getValue().sum() < COLD || !isHere.test(copy.getKey()));
    activity =
        new Activity(
            (now.busyNanos() - totals.busyNanos()) / 1e9 / seconds,
            (now.waitedNanos() - totals.waitedNanos())
                / 1e6
                / Math.max(1, now.requests() - totals.requests()),
            SpeedTest.growth(counted, counters) / seconds,
            heats.values().stream().mapToDouble(Heat::sum).sum());
    totals = now;
    counted = counters;
  }

  private void addHeat(HostedLineage volume) {
    VolumeId id = volume.spec().id();
    PartitionHeat.Counts counts =
        disk.store().find(id).map(its -> its.heat().take(volume.spec().partitions())).orElse(null);
    for (int p = 0; counts != null && p < counts.reads().length; p++) {
      if (counts.reads()[p] + counts.writes()[p] > 0) {
        Heat heat = heats.computeIfAbsent(new PartitionId(id, p), first -> new Heat());
        heat.isUsed = true;
        heat.reads += counts.reads()[p];
        heat.writes += counts.writes()[p];
      }
    }
  }

  /** In the last window. On any thread. */
  Activity activity() {
    return activity;
  }

  Map<PartitionId, Heat> heats() {
    return heats;
  }

  void test() {
    if (disk.isWorking()) {
      test.begin(disk.store().exercise()::run, this::counters, () -> {});
    }
  }

  @Nullable Speed speed() {
    return test.ofDisk();
  }
}
