package io.sandrift.server.recovery;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.LineageCopy;
import io.sandrift.volume.text.Words;
import java.nio.file.Path;
import java.util.List;

/**
 * The result of comparing ZooKeeper's state of a lineage (a volume with its snapshots and clones)
 * with the state that version 0.2.0 saved on a server's disk. Pure.
 */
enum LineageVerdict {
  /** ZooKeeper has the same or a later one. */
  CURRENT,
  /** ZooKeeper has an earlier one. */
  BEHIND,
  /** ZooKeeper had an earlier one, which was changed since. */
  DIVERGED,
  /** ZooKeeper has a lineage that was deleted. */
  DELETED;

  static LineageVerdict of(LineageCopy present, LegacyLineageFiles.Kept kept) {
    if (kept.state() == LegacyLineageFiles.State.DELETED) {
      return DELETED;
    }
    LineageCopy own = LineageCopy.decode(kept.copy());
    if (present.lacksChangesOf(own)) {
      return own.lacksChangesOf(present) ? DIVERGED : BEHIND;
    }
    // Later changes can wipe out the signs of a divergence, so a dispute ends only on proof.
    return kept.state() == LegacyLineageFiles.State.DISPUTED && !present.hasLastTransactionOf(own)
        ? DIVERGED
        : CURRENT;
  }

  /** Why a server doesn't serve the lineage, and what to do; empty if it does. */
  String obstacle(LineageCopy present, LegacyLineageFiles.Kept kept, Path file) {
    String names = Words.listed(present.volumes().stream().map(Volume::name).toList());
    return switch (this) {
      case CURRENT -> "";
      case BEHIND ->
          "ZooKeeper has an older state of "
              + names
              + " than this server; stop all servers and start them again, and they put the newer one back";
      case DELETED ->
          "ZooKeeper lists "
              + names
              + " again, whose data were deleted after its copy was made; repeat 'sandrift volume delete'";
      case DIVERGED -> {
        List<String> wrong = present.endedIn(LineageCopy.decode(kept.copy()));
        yield "the snapshots of "
            + names
            + " were changed in a restored ZooKeeper that lacked changes known to this server. To keep this server's,"
            + " restore that copy again and start this server first. To discard its snapshots, clones and rollbacks, "
            + (wrong.isEmpty()
                ? ""
                : "delete " + Words.listed(wrong) + " (they would show wrong data), ")
            + "remove "
            + file
            + " and restart it";
      }
    };
  }
}
