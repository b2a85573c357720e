package io.sandrift.server.store.unit;

import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.volume.lineage.View;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The in-sync copies of a partition on other servers. A repair or resync asks them for the
 * compressed frames that its own disk can't read. Called on the store's threads, with no lock held.
 */
public interface OtherCopies {

  /**
   * The volumes, clones and snapshots of the lineage.
   *
   * @param number the lineage's, as of these views
   */
  record Views(Map<Long, View> byNumber, long number) {}

  Views views();

  /**
   * Reads a grain (64 KiB) of a view, and combines the good sectors of all copies. Blocks.
   *
   * @return null if a copy that is needed doesn't answer in time
   */
  @Nullable ReadableSectors read(long view, long unit, int grain);
}
