package io.sandrift.volume.balance;

import io.sandrift.volume.balance.ServerReport.CopyLoad;

/**
 * A move of a replica to another disk, as decided by the data planner. For {@link Goal#LEAD}, only
 * the primary role moves.
 */
public record ReplicaMove(CopyLoad copy, DiskOrServer from, DiskOrServer to, Goal goal) {

  public enum Goal {
    SLOW("it is slow"),
    CLASS("the volume asks for another class of disk"),
    SPACE("other disks are emptier"),
    HEAT("hosts wait for it while other disks are less busy"),
    LOCALITY("the volume is gathered at its host's server, or striped again"),
    LEAD("it answers more than its share of reads");

    private final String reason;

    Goal(String reason) {
      this.reason = reason;
    }

    /** Why something leaves its disk. */
    public String reason() {
      return reason;
    }
  }

  public boolean changesServer() {
    return goal != Goal.LEAD && !from.server().equals(to.server());
  }
}
