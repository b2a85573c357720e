package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;

/** How fast joins copy. Asked by one event loop at a time; must not block. */
@FunctionalInterface
public interface JoinPace {

  /**
   * Counts bytes that are being copied.
   *
   * @return for how many nanoseconds nothing more of this partition is to be copied
   */
  long due(VolumeId volume, int partition, ServerId to, int bytes);

  /**
   * Asked before each piece.
   *
   * @return 0 if it may go; else after how many nanoseconds to ask again
   */
  default long untilTurn(VolumeId volume, int partition, ServerId to) {
    return 0;
  }
}
