package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;

/** Limits how fast resyncs copy. Called by one event loop at a time; must not block. */
@FunctionalInterface
public interface ResyncThrottle {

  /** Lets resyncs run at full speed. */
  ResyncThrottle NONE = (volume, partition, to, bytes) -> 0;

  /**
   * Counts bytes that are being copied.
   *
   * @return how many nanoseconds to wait before copying more of this partition
   */
  long recordCopied(VolumeId volume, int partition, ServerId to, int bytes);

  /** Tells how many disks the resyncs read from now. */
  default void readsFrom(int disks) {}

  /**
   * Called before each grain.
   *
   * @return 0 if the grain may be copied now; otherwise the nanoseconds to wait before asking again
   */
  default long nanosUntilAllowed(VolumeId volume, int partition, ServerId to) {
    return 0;
  }

  /** Whether a plan limits this resync so much that it should send single grains. */
  default boolean hasLowRate(VolumeId volume, int partition, ServerId to) {
    return false;
  }
}
