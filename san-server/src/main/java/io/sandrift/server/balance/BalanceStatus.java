package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.balance.PlannerDecision;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Instant;
import java.util.List;

/**
 * The data planner's status as the admin API shows it: its mode, the disks, the slow disks and
 * servers, the moves in progress, and its recent decisions.
 *
 * @param obstacle why it does less than its mode allows; empty if nothing is in the way
 * @param decisions the newest first
 */
public record BalanceStatus(
    BalanceMode mode,
    ServerId master,
    String obstacle,
    List<DiskRow> disks,
    List<SlowRow> slow,
    List<MoveRow> moves,
    List<NeighbourLimit> limits,
    List<PlannerDecision> decisions) {

  /**
   * @param busy the share of the time in which requests waited for it
   * @param heat the accesses a second that hosts ask of it
   */
  public record DiskRow(
      ServerId server,
      String name,
      String diskClass,
      long capacityBytes,
      long usedBytes,
      double busy,
      double waitMillis,
      long heat) {

    static DiskRow of(DiskLoad disk) {
      return new DiskRow(
          disk.part().server(),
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
   * @param remedy what is being done about it now
   */
  public record SlowRow(
      ServerId server,
      String disk,
      Standing standing,
      Instant since,
      String reason,
      String remedy) {
    static SlowRow of(SlowPart slow) {
      return new SlowRow(
          slow.part().server(),
          slow.part().name(),
          slow.standing(),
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
      VolumeName volume, int partition, long bytes, String from, String to, String reason) {
    static MoveRow of(ReplicaMove shift) {
      return new MoveRow(
          shift.copy().volume(),
          shift.copy().partition(),
          shift.copy().bytes(),
          shift.from().toString(),
          shift.to().toString(),
          shift.goal().reason());
    }
  }
}
