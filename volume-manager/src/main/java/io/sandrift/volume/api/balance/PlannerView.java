package io.sandrift.volume.api.balance;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.balance.PlannerDecision;
import io.sandrift.volume.balance.PlannerDecision.HostPerformance;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.Standing;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data planner's status as the admin API shows it: its mode, the disks, the slow disks and
 * servers, the moves in progress, and its recent decisions. The master also sends it to the other
 * servers.
 *
 * @param obstacle why it does less than its mode allows; empty if nothing is in the way
 * @param disks the disks that hold or take copies
 * @param slow the slow parts
 * @param moves the copies that are moving
 * @param limits temporary limits that keep other volumes' minimums
 * @param decisions the last 50, the newest first
 */
public record PlannerView(
    OpenEnum<BalanceMode> mode,
    String master,
    String obstacle,
    List<DiskRow> disks,
    List<SlowRow> slow,
    List<MoveRow> moves,
    List<NeighbourLimit> limits,
    List<DecisionRow> decisions) {

  /**
   * @param busy the share of the time in which requests waited for it
   * @param heat the accesses a second that hosts ask of it
   */
  public record DiskRow(
      String server,
      String name,
      String diskClass,
      long capacityBytes,
      long usedBytes,
      double busy,
      double waitMillis,
      long heat) {

    public static DiskRow of(DiskLoad disk) {
      return new DiskRow(
          disk.part().server().value(),
          disk.part().name(),
          disk.diskClass(),
          disk.capacityBytes(),
          disk.usedBytes(),
          Math.round(100 * disk.activity().busy()) / 100.0,
          Math.round(10 * disk.activity().waitMillis()) / 10.0,
          Math.round(disk.activity().heat()));
    }
  }

  /**
   * @param disk empty if the server itself is slow
   * @param remedy what is being done about it now; null from an older server
   */
  public record SlowRow(
      String server,
      String disk,
      OpenEnum<Standing> standing,
      Instant since,
      String reason,
      @Nullable String remedy) {
    public static SlowRow of(SlowPart slow) {
      return new SlowRow(
          slow.part().server().value(),
          slow.part().name(),
          OpenEnum.of(slow.standing()),
          slow.since(),
          slow.reason(),
          slow.remedy());
    }
  }

  /**
   * @param from a disk, as in {@code b:d1}
   * @param reason why the copy leaves that disk
   */
  public record MoveRow(
      String volume, int partition, long bytes, String from, String to, String reason) {
    public static MoveRow of(ReplicaMove shift) {
      return new MoveRow(
          shift.copy().volume().value(),
          shift.copy().partition(),
          shift.copy().bytes(),
          shift.from().toString(),
          shift.to().toString(),
          shift.goal().reason());
    }
  }

  /**
   * A {@link PlannerDecision}, whose kind of action may be one that only a later release knows.
   *
   * @param advice the mode kept the planner from doing it
   * @param volume whose service is given; empty for all hosts
   * @param after ten seconds after the step; absent until then
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record DecisionRow(
      Instant at,
      OpenEnum<PlannerDecision.ActionKind> lever,
      String action,
      String reason,
      boolean advice,
      String volume,
      HostPerformance before,
      @Nullable HostPerformance after) {
    public static DecisionRow of(PlannerDecision decision) {
      return new DecisionRow(
          decision.at(),
          OpenEnum.of(decision.lever()),
          decision.action(),
          decision.reason(),
          decision.advice(),
          decision.volume(),
          decision.before(),
          decision.after());
    }
  }
}
