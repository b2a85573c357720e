package io.sandrift.volume.balance;

import io.sandrift.volume.balance.PlannedLayout.Disk;
import java.util.HashMap;
import java.util.Map;

/**
 * Forecasts how fast hosts fill each disk. A slow disk takes replicas back only slowly, so it is
 * too late to start using it once the others are full. Used by one thread.
 */
final class DiskFillForecast {

  private static final double WINDOW_SECONDS = 10;

  /**
   * The forecast adds what hosts will write in this time, at the rate last measured between moves.
   */
  private static final double HORIZON_SECONDS = 600;

  private static final double VALID_SECONDS = 120;

  private Map<DiskOrServer, Long> used = Map.of();
  private double windowBegan = Double.NaN;
  private double measuredAt = Double.NEGATIVE_INFINITY;

  // In bytes a second.
  private Map<DiskOrServer, Double> lately = Map.of();
  private Map<DiskOrServer, Double> steady = Map.of();

  /** What all growth adds each second to the fill of the disks that aren't slow. */
  private double pooled;

  /**
   * @param isCopying whether moves or rebuilds run, which would count as growth
   */
  void note(PlannedLayout layout, boolean isCopying, double now) {
    if (!isKnown(now)) {
      lately = isCopying ? Map.of() : lately;
      steady = Map.of();
      pooled = 0;
    }
    if (isCopying) {
      windowBegan = Double.NaN;
    } else if (Double.isNaN(windowBegan) || now - windowBegan >= WINDOW_SECONDS) {
      if (!Double.isNaN(windowBegan)) {
        measure(layout, now);
      }
      windowBegan = now;
      used = new HashMap<>();
      layout.disks.forEach(disk -> used.put(disk.report.part(), disk.report.usedBytes()));
    }
  }

  /** A burst within one window is no steady growth. */
  private void measure(PlannedLayout layout, double now) {
    Map<DiskOrServer, Double> before = lately;
    lately = new HashMap<>();
    steady = new HashMap<>();
    double bytes = 0;
    double capacity = 0;
    for (Disk disk : layout.disks) {
      DiskOrServer part = disk.report.part();
      long grown = disk.report.usedBytes() - used.getOrDefault(part, disk.report.usedBytes());
      double rate = Math.max(0, grown / (now - windowBegan));
      double lasting = Math.min(rate, before.getOrDefault(part, 0.0));
      lately.put(part, rate);
      steady.put(part, lasting);
      bytes += lasting;
      capacity += disk.takesCopies ? (double) disk.report.capacityBytes() : 0;
    }
    pooled = bytes / Math.max(1, capacity);
    measuredAt = before.isEmpty() ? measuredAt : now;
  }

  /**
   * False for a new master and after long copying, until two windows have passed. No growth is
   * expected then.
   */
  boolean isKnown(double now) {
    return now - measuredAt <= VALID_SECONDS;
  }

  boolean isGrowing(Disk disk) {
    return own(disk) > 0;
  }

  /**
   * How full a fast disk will soon be, with this many additional bytes. Growth moves with the
   * copies.
   */
  double expectedFill(Disk disk, long more) {
    return disk.fill(more) + HORIZON_SECONDS * Math.max(own(disk), pooled);
  }

  private double own(Disk disk) {
    return steady.getOrDefault(disk.report.part(), 0.0) / disk.report.capacityBytes();
  }
}
