package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.catalog.ByteSize;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A disk or a server, in the terms by which both are judged.
 *
 * @param kind only parts of one kind are compared
 * @param waitMillis how long hosts wait for it; 0 if that is no trouble
 * @param cost its busy time for each access, which a queue doesn't raise
 * @param work what it does now, in the unit of its speed; 0 if unknown
 */
record PartReading(
    Part part, String kind, double waitMillis, double cost, double work, @Nullable Speed speed) {

  private static final double LONG_WAIT_MILLIS = 10;
  private static final double MOSTLY_BUSY = 0.5;

  /** One server alone may be wrong about another, since the fault may be its own. */
  private static final int WITNESSES = 2;

  static List<PartReading> allOf(Survey survey) {
    Map<ServerId, DoubleSummaryStatistics> complaints =
        survey.reports().stream()
            .flatMap(report -> report.latePeers().stream())
            .collect(
                Collectors.groupingBy(
                    LatePeer::server, Collectors.summarizingDouble(LatePeer::millis)));
    List<PartReading> all = new ArrayList<>();
    for (ServerReport report : survey.reports()) {
      DoubleSummaryStatistics its = complaints.get(report.server());
      double late = its != null && its.getCount() >= WITNESSES ? its.getAverage() : 0;
      all.add(new PartReading(Part.of(report.server()), "", late, late, 0, report.link()));
      // The disks of a server that stalls would look slow too.
      report.disks().stream()
          .filter(disk -> disk.takesCopies() || disk.usedBytes() > 0 || !disk.works())
          .forEach(disk -> all.add(of(disk, late == 0)));
    }
    return all;
  }

  private static PartReading of(DiskLoad disk, boolean isJudged) {
    Activity now = disk.activity();
    boolean isTrouble = isJudged && now.busy() > MOSTLY_BUSY && now.waitMillis() > LONG_WAIT_MILLIS;
    return new PartReading(
        disk.part(),
        disk.diskClass(),
        isTrouble ? now.waitMillis() : 0,
        now.busy() / Math.max(1, now.accesses()),
        now.accesses(),
        disk.speed());
  }

  double rate() {
    return speed == null ? 0 : speed.rate();
  }

  double provenRate() {
    return speed == null ? 0 : speed.provenRate();
  }

  /** The seconds since its last test. */
  double age() {
    return speed == null ? Double.POSITIVE_INFINITY : speed.ageSeconds();
  }

  /** Its test beside the others', in words. */
  String comparedWith(double usual) {
    if (part.namesADisk()) {
      return "it does %d accesses a second where other %s disks do %d"
          .formatted(Math.round(rate()), kind, Math.round(usual));
    }
    return rate() == 0
        ? "it stalls for over a tenth of the time"
        : "its link carries %s where the others carry %s"
            .formatted(
                new ByteSize((long) rate()).perSecond(), new ByteSize((long) usual).perSecond());
  }
}
