package io.sandrift.server.balance;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.store.health.DiskBenchmark;
import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.server.store.health.PartitionHeat;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.catalog.VolumeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures one open disk for the data planner: its activity, its speed when probed, and the heat
 * (accesses per second) of each replica on it. Used by one thread.
 */
final class DiskGauge {

  /** A probe writes no more than this, to spare the disk. */
  static final int MAX_PROBE_BYTES = 32 << 20;

  private static final double SMOOTHING_SECONDS = 8;

  /** A copy with fewer accesses a second is forgotten. */
  private static final double COLD = 0.02;

  /**
   * A replica is also forgotten if it gets no access in a window in which this many were expected,
   * because a finished burst is no reason to move it.
   */
  private static final double MISSED_ACCESSES = 8;

  /**
   * A replica's accesses and the time over which they were counted. Both decay exponentially, so
   * the first rate is correct at once.
   */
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
  private final DiskBenchmark exercise;
  private final SpeedProbe<DiskCounts> probe =
      new SpeedProbe<>(SpeedProbe.LENGTH, MAX_PROBE_BYTES / DiskMeter.ACCESS_BYTES);
  private DiskCounts counted;
  private volatile Activity activity = Activity.NONE;

  /**
   * @param device see {@link DiskService#deviceAccesses}
   */
  DiskGauge(Disk disk, Supplier<List<Long>> device) {
    this.disk = disk;
    this.device = device;
    this.exercise = disk.store().benchmark();
    this.counted = counts();
  }

  private DiskCounts counts() {
    return new DiskCounts(disk.store().meter().totals(), exercise.totals(), device.get());
  }

  /**
   * Ends a window of measuring.
   *
   * @param isHere whether a copy is still on this disk
   */
  void measure(List<HostedLineage> open, Predicate<PartitionId> isHere) {
    DiskCounts counts = counts();
    DiskMeter.Totals now = counts.store();
    DiskMeter.Totals before = counted.store();
    double seconds = Math.max(1, now.atNanos() - before.atNanos()) / 1e9;
    if (now.readBytes() + now.writtenBytes() > before.readBytes() + before.writtenBytes()) {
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
    activity = counts.activitySince(counted, heats.values().stream().mapToDouble(Heat::sum).sum());
    counted = counts;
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

  void probe(BooleanSupplier isDisturbed) {
    if (disk.isWorking()) {
      probe.begin(exercise::run, this::counts, isDisturbed, () -> {});
    }
  }

  /** Null before the first probe, and after a stall: that is the server's fault, not the disk's. */
  @Nullable Speed speed() {
    SpeedProbe.Result<DiskCounts> last = probe.result();
    return last == null || last.hasStalled()
        ? null
        : last.after()
            .speedSince(last.before(), last.seconds(), last.age())
            .withDisturbance(last.wasDisturbed());
  }
}
