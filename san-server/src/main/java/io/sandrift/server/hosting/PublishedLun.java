package io.sandrift.server.hosting;

import io.sandrift.server.block.SpaceReclaimer;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.Lineage;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The small record that this server keeps for each volume or published snapshot that initiators can
 * log in to, whether it is open or not. It refers to the {@link OpenLun}, if there is one, and
 * remembers recent rollbacks. Changed on {@link CatalogFollower}'s thread; queried on any thread.
 */
final class PublishedLun {

  /**
   * How long after a rollback new logins get a unit attention for it. Sessions that the rollback
   * ended may return at any server, some under another ISID, so they can't be distinguished from
   * new ones.
   */
  private static final Duration ROLLBACK_NOTICE_TIME = Duration.ofMinutes(10);

  private static final long NO_VIEW = -1;

  private final SpaceReclaimer space;
  private volatile LunSpec disk;
  private volatile @Nullable OpenLun open;

  /** Guarded by this, like the next. */
  private long viewNumber = NO_VIEW;

  private long rollbackNoticeUntilNanos;

  PublishedLun(LunSpec disk, SpaceReclaimer space) {
    this.rollbackNoticeUntilNanos = System.nanoTime();
    this.disk = disk;
    this.space = space;
  }

  /** Where its writes ask for space before they are refused. */
  SpaceReclaimer space() {
    return space;
  }

  LunSpec disk() {
    return disk;
  }

  /** The volume that it is, or is a snapshot of. */
  Volume volume() {
    return disk.volume();
  }

  void become(LunSpec changed) {
    disk = changed;
  }

  Optional<OpenLun> opened() {
    return Optional.ofNullable(open);
  }

  void setOpen(@Nullable OpenLun opened) {
    open = opened;
  }

  /**
   * Applies a rollback, and returns the newest view. A deleted volume keeps its last view, which
   * primaries refuse.
   */
  synchronized long follow(Lineage lineage) {
    long now = disk.viewNumber(lineage).orElse(viewNumber);
    if (now > viewNumber) {
      if (viewNumber != NO_VIEW) {
        rollbackNoticeUntilNanos = System.nanoTime() + ROLLBACK_NOTICE_TIME.toNanos();
      }
      viewNumber = now;
    }
    return now;
  }

  synchronized boolean wasRolledBackLately() {
    return rollbackNoticeUntilNanos - System.nanoTime() > 0;
  }
}
