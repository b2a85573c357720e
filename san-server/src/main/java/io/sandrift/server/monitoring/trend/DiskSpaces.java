package io.sandrift.server.monitoring.trend;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.Fullness.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks the space of each disk and each disk class on this server, and warns when one is filling
 * up, which can happen while the server as a whole has free space. One thread calls {@link #check},
 * and any thread {@link #classes}.
 */
public final class DiskSpaces {

  /** A disk that takes copies. */
  public record Disk(String name, String diskClass, Fullness fullness) {}

  /** The disks of one class. Only the volumes that are pinned to it count as provisioned. */
  public record OfClass(String diskClass, Space space, Optional<Forecast> forecast) {}

  private final ServerId self;
  private final Trends trends;
  private final ProvisionedSpace provisioned;
  private final int overcommitPercent;
  private final InstantSource clock;
  private volatile List<OfClass> classes = List.of();

  public DiskSpaces(
      ServerId self,
      Trends trends,
      ProvisionedSpace provisioned,
      int overcommitPercent,
      InstantSource clock) {
    this.self = self;
    this.trends = trends;
    this.provisioned = provisioned;
    this.overcommitPercent = overcommitPercent;
    this.clock = clock;
  }

  /**
   * The disk classes as of the last check, the fastest first. Empty unless the server has several
   * classes.
   */
  public List<OfClass> classes() {
    return classes;
  }

  /** Records the disks' space, and warns of the largest parts that are short of it. */
  public List<Finding> check(List<Disk> disks) {
    Map<String, Fullness> sums = new TreeMap<>(DiskClass.FASTEST_FIRST);
    disks.forEach(disk -> sums.merge(disk.diskClass, disk.fullness, Fullness::and));
    Fullness server = sums.values().stream().reduce(Fullness.NONE, Fullness::and);
    List<Finding> findings = new ArrayList<>();
    List<OfClass> now = new ArrayList<>();
    if (sums.size() > 1) {
      sums.forEach((name, sum) -> now.add(checkClass(name, sum, server, findings)));
    }
    classes = List.copyOf(now);
    for (Disk disk : disks) {
      Fullness ofClass = sums.getOrDefault(disk.diskClass, Fullness.NONE);
      if (ofClass.capacityBytes() > disk.fullness.capacityBytes()) {
        checkDisk(disk, server.isAbove(Level.FILLING) || ofClass.isAbove(Level.FILLING), findings);
      }
    }
    return findings;
  }

  private OfClass checkClass(String name, Fullness sum, Fullness server, List<Finding> findings) {
    String where = "the class %s of server %s".formatted(name, self);
    Space space = new Space(sum.capacityBytes(), sum.usedBytes(), provisioned.bytesAt(self, name));
    Optional<Forecast> forecast =
        Forecast.of(record("class-" + name, space), space.freeBytes(), clock.instant());
    if (!server.isAbove(Level.FILLING)) {
      SpaceRules.filling(where, space).ifPresent(findings::add);
    }
    forecast.flatMap(its -> SpaceRules.fullSoon(where, space, its)).ifPresent(findings::add);
    SpaceRules.overcommit(where, space, overcommitPercent).ifPresent(findings::add);
    return new OfClass(name, space, forecast);
  }

  /**
   * Data is moved off a disk automatically once it is filling up, so its trend means nothing below
   * that level.
   */
  private void checkDisk(Disk disk, boolean isAlreadyReported, List<Finding> findings) {
    String where = "disk %s:%s (%s)".formatted(self, disk.name, disk.diskClass);
    Space space = new Space(disk.fullness.capacityBytes(), disk.fullness.usedBytes(), 0);
    TrendFile trend = record("disk-" + disk.name, space);
    if (!isAlreadyReported && disk.fullness.isAbove(Level.FILLING)) {
      SpaceRules.filling(where, space).ifPresent(findings::add);
      Forecast.of(trend, space.freeBytes(), clock.instant())
          .flatMap(its -> SpaceRules.fullSoon(where, space, its))
          .ifPresent(findings::add);
    }
  }

  private TrendFile record(String name, Space space) {
    Instant now = clock.instant();
    TrendFile trend = trends.part(name);
    trend.add(
        new TrendReading(
            now.getEpochSecond(),
            1,
            quantity ->
                switch (quantity) {
                  case USED -> (double) space.usedBytes();
                  case CAPACITY -> (double) space.capacityBytes();
                  default -> 0;
                }));
    return trend;
  }
}
