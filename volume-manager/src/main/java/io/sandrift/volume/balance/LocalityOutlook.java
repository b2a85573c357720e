package io.sandrift.volume.balance;

import io.sandrift.load.link.Following;
import io.sandrift.volume.catalog.ByteSize;
import org.jspecify.annotations.Nullable;

/**
 * What the data planner is going to bring to the server of a volume's session.
 *
 * @param bytesToCopy of the partitions that this server lacks; null until they have been counted
 * @param obstacle why they aren't being copied; null if they are, or if none is lacking
 * @param following what would follow the session if it moved to another server now
 */
public record LocalityOutlook(
    @Nullable Long bytesToCopy, @Nullable Obstacle obstacle, Following following) {

  /** Why a volume's partitions aren't copied to its session. */
  public enum Obstacle {
    STRIPED("the volume is to stay striped"),
    SHARED("several sessions or linked clones share the volume, or did within the last day"),
    MODE("the planner isn't in the mode 'full'"),
    OVERRULED("heat, space, a repair or a plan has moved its primaries within the last day"),
    SHORT_STAY("its session hasn't stayed at this server for long enough"),
    REPAIR("a server is away, or copies are being rebuilt"),
    HARD_DISKS("hard disks gain more from striping"),
    WEIGHTS("the servers have different weights, and its locality isn't 'local'"),
    DAILY_LIMIT("its partitions have been copied three times within a day"),
    NOT_REPAID("its host does too little to repay the copying"),
    UNSETTLED("some of its copies are out of sync, or on a slow or draining server"),
    BUSY_DISKS("the disks of its session's server are busy"),
    NO_SPACE("its session's server has too little free space, or the zones forbid the copies");

    private final String words;

    Obstacle(String words) {
      this.words = words;
    }
  }

  /** One sentence on what remains to be copied; empty if nothing does, or ever will. */
  public String inWords() {
    String amount =
        bytesToCopy == null || bytesToCopy == 0 ? "" : " (" + new ByteSize(bytesToCopy) + ")";
    if (obstacle == Obstacle.STRIPED) {
      return "";
    } else if (obstacle != null) {
      return "The partitions that its session's server lacks%s aren't copied there, since %s."
          .formatted(amount, obstacle.words);
    }
    return amount.isEmpty()
        ? ""
        : "The partitions that its session's server lacks%s are still to be copied there."
            .formatted(amount);
  }
}
