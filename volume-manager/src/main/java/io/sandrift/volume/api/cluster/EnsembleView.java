package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The machines of the ZooKeeper ensemble.
 *
 * @param managed whether Sandrift runs the ensemble; if not, nothing else is known
 * @param spareVoters how many more voters may fail without a loss of the quorum
 * @param problem present while a member is down
 */
public record EnsembleView(
    boolean managed,
    List<Machine> machines,
    @Nullable Integer spareVoters,
    @Nullable String summary,
    @Nullable String problem) {

  /** A machine's role in ZooKeeper. */
  public enum Role {
    LEADER,
    VOTER,
    OBSERVER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One machine.
   *
   * @param zone empty if it is in none
   * @param running whether its member runs, and has caught up
   * @param witness whether it joined to vote only
   * @param hasServer whether its server has ever started
   * @param leaving whether it is being removed
   * @param catchUp the transfer of the catalog to its member; absent if there is none
   * @param removalCost what the cluster loses if it is removed; null if nothing
   * @param stopCost what hosts notice while it is off; null if nothing
   * @param certificateEnd null unless it runs
   */
  public record Machine(
      String name,
      String address,
      String zone,
      OpenEnum<Role> role,
      boolean running,
      boolean witness,
      boolean hasServer,
      boolean leaving,
      @Nullable CatchUp catchUp,
      @Nullable String removalCost,
      @Nullable String stopCost,
      @Nullable Instant certificateEnd) {}

  /**
   * How much of ZooKeeper's data the leader has sent to a machine.
   *
   * @param totalBytes an estimate
   * @param stalled whether the member has accepted nothing for 15 s
   */
  public record CatchUp(int percent, long sentBytes, long totalBytes, boolean stalled) {}
}
