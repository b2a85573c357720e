package io.sandrift.volume.schedule;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;

/**
 * Stores the snapshot schedules of all volumes in {@code /sandrift/schedules/<volume id>}, changes
 * them by compare-and-set, and caches them in memory. Safe for all threads; calls block on
 * ZooKeeper unless they say otherwise, and throw {@link CatalogException} when it doesn't answer.
 */
public final class Schedules implements AutoCloseable {
  private static final String ROOT = ZooKeeperVolumeCatalog.SCHEDULES;

  private final CuratorFramework zookeeper;
  private final ZnodeTable<VolumeSchedules> table;

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   */
  public Schedules(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ROOT,
            new ZnodeTable.Format<>(
                VolumeSchedulesJson::encode,
                VolumeSchedulesJson::decode,
                CatalogException::ofTable));
  }

  /** Begins to keep the copy in memory. Doesn't block. */
  public void start() {
    table.start();
  }

  /** The copy in memory, which may be a moment behind. Doesn't block. */
  public List<VolumeSchedules> known() {
    return List.copyOf(table.cached().values());
  }

  /** Tells a listener of each change to the copy in memory. It must not block. */
  public void onChange(Runnable listener) {
    table.onChange(volume -> listener.run());
  }

  /** A schedule that is in trouble. */
  public record Failure(VolumeName volume, String reason) {}

  /** Checks the {@link #known} schedules, except those of deleted volumes. Doesn't block. */
  public List<Failure> failing(Instant now, Function<VolumeId, Optional<Volume>> volumes) {
    List<Failure> failures = new ArrayList<>();
    for (VolumeSchedules timetable : known()) {
      Volume volume = volumes.apply(timetable.volume()).orElse(null);
      if (volume != null && !volume.isDeleted()) {
        timetable.schedules().stream()
            .flatMap(schedule -> schedule.problem(now).stream())
            .forEach(reason -> failures.add(new Failure(volume.name(), reason)));
      }
    }
    return failures;
  }

  /** Returns the timetables of all volumes that have schedules, by name. */
  public List<VolumeSchedules> all() {
    List<String> paths =
        Znodes.children(zookeeper, ROOT).stream().map(id -> ROOT + "/" + id).toList();
    return Znodes.read(zookeeper, paths).stream()
        .map(VolumeSchedulesJson::decode)
        .sorted(Comparator.comparing(VolumeSchedules::name))
        .toList();
  }

  public VolumeSchedules of(Volume volume) {
    return table.read(volume.id().toString()).orElseGet(() -> VolumeSchedules.empty(volume));
  }

  /**
   * @param change may be called more than once, also with its own result
   */
  public VolumeSchedules change(Volume volume, UnaryOperator<VolumeSchedules> change) {
    VolumeSchedules empty = VolumeSchedules.empty(volume);
    return table
        .update(
            volume.id().toString(),
            before ->
                Optional.of(change.apply(before.orElse(empty)))
                    .filter(after -> !after.schedules().isEmpty()))
        .orElse(empty);
  }

  /** Removes schedules that were set while their volume was being deleted. */
  void forget(VolumeId volume) {
    table.delete(volume.toString());
  }

  @Override
  public void close() {
    table.close();
  }
}
