package io.sandrift.volume.balance;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.Work;
import io.sandrift.volume.catalog.ByteSize;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The measured waits and speed of one disk or server, in a common form, so that the planner can
 * detect slow ones of both kinds by the same rules.
 *
 * @param kind only parts of one kind are compared
 * @param waitMillis how long hosts wait for it; 0 if that is no trouble
 * @param cost its busy time for each access, which a queue doesn't raise
 * @param work what it does now, in the unit of its speed; 0 if unknown
 * @param speed a disk's rate counts only the kind of work that held its probe back
 */
record SpeedReading(
    DiskOrServer part,
    String kind,
    double waitMillis,
    double cost,
    double work,
    @Nullable Speed speed) {

  private static final double LONG_WAIT_MILLIS = 10;
  private static final double MOSTLY_BUSY = 0.5;

  /** Probes that are further apart may have met other work of the hosts. */
  private static final double SAME_TIME_SECONDS = 15;

  /** One server alone may be wrong about another, since the fault may be its own. */
  private static final int MIN_REPORTERS = 2;

  static List<SpeedReading> allOf(PlannerInput survey) {
    Map<ServerId, DoubleSummaryStatistics> complaints =
        survey.reports().stream()
            .flatMap(report -> report.latePeers().stream())
            .collect(
                Collectors.groupingBy(
                    LatePeer::server, Collectors.summarizingDouble(LatePeer::millis)));
    // Servers that start, or have other work, may answer late. That matters only while hosts do
    // I/O.
    boolean hostsWork =
        survey.volumes().stream().anyMatch(each -> each.iops() + each.waiting() > 0);
    List<DiskLoad> probed = survey.disks().stream().filter(SpeedReading::isProbedLately).toList();
    List<SpeedReading> all = new ArrayList<>();
    for (ServerReport report : survey.reports()) {
      DoubleSummaryStatistics its = complaints.get(report.server());
      Link link = survey.links().get(report.server());
      // Hosts wait for such a link, but their traffic proves its speed better than a probe could.
      Speed proven =
          link != null && link.isFullAsExpected() ? new Speed(link.traffic().busier(), 0) : null;
      double late =
          proven == null && !report.isDisturbed() && its != null && its.getCount() >= MIN_REPORTERS
              ? its.getAverage()
              : 0;
      all.add(
          new SpeedReading(
              DiskOrServer.of(report.server()),
              "",
              hostsWork ? late : 0,
              late,
              0,
              proven == null ? report.link() : proven));
      // The disks of a server that stalls would look slow too.
      report.disks().stream()
          .filter(disk -> disk.takesCopies() || disk.usedBytes() > 0 || !disk.works())
          .forEach(disk -> all.add(of(disk, late == 0 && !report.isDisturbed(), probed)));
    }
    return all;
  }

  private static SpeedReading of(DiskLoad disk, boolean isJudged, List<DiskLoad> probed) {
    Activity now = disk.activity();
    boolean isTrouble = isJudged && now.busy() > MOSTLY_BUSY && now.waitMillis() > LONG_WAIT_MILLIS;
    return new SpeedReading(
        disk.part(),
        disk.diskClass(),
        isTrouble ? now.waitMillis() : 0,
        now.busy() / Math.max(1, now.accesses()),
        now.accesses(),
        isProbedLately(disk) ? normalizedSpeed(probed, disk) : disk.speed());
  }

  private static boolean isProbedLately(DiskLoad disk) {
    Speed speed = disk.speed();
    return speed != null && speed.work() != null && speed.ageSeconds() <= SAME_TIME_SECONDS;
  }

  /**
   * Compares like with like: the disk's reads or its writes, whichever its probe waited for, with
   * those of the others. Other traffic excuses it only as far as it has more of that than they do.
   * The rate is scaled to the others' proven rates, with which it will be compared.
   */
  private static Speed normalizedSpeed(List<DiskLoad> probed, DiskLoad disk) {
    Speed speed = Objects.requireNonNull(disk.speed());
    Work own = Objects.requireNonNull(speed.work());
    List<Speed> others =
        probed.stream()
            .filter(each -> each.diskClass().equals(disk.diskClass()))
            .filter(each -> !each.part().equals(disk.part()))
            .map(each -> Objects.requireNonNull(each.speed()))
            .toList();
    ToLongFunction<Work> same = own.waitedForReads() ? Work::reads : Work::writes;
    ToLongFunction<Work> opposite = own.waitedForReads() ? Work::writes : Work::reads;
    double rate = same.applyAsLong(own) / own.seconds();
    double usual = median(others, own.waitedForReads() ? Work::provenReads : Work::provenWrites);
    if (usual > 0) {
      // Data count only as far as they have reached the disk, in requests of over one access.
      double inLargeRequests = (own.movedData() - own.reads() - own.writes()) / own.seconds();
      double excuse =
          Math.max(
              excess(own, others, opposite),
              Math.min(excess(own, others, Work::askedData), inLargeRequests));
      double[] proven = others.stream().mapToDouble(Speed::provenRate).sorted().toArray();
      rate =
          (rate + Math.max(excuse, countingError(same.applyAsLong(own)) / own.seconds()))
              * proven[proven.length / 2]
              / usual;
    }
    return new Speed(rate, speed.provenRate(), speed.ageSeconds(), own, speed.wasDisturbed());
  }

  /** A probe is short, so a small count is rough. The disk gets the benefit: two deviations. */
  private static double countingError(long requests) {
    return 2 * Math.sqrt(requests + 1.0);
  }

  private static double excess(Work own, List<Speed> others, ToLongFunction<Work> count) {
    double usual = median(others, each -> count.applyAsLong(each) / each.seconds());
    return Math.max(0, count.applyAsLong(own) / own.seconds() - usual);
  }

  /** The upper median; 0 for an empty list. */
  private static double median(List<Speed> speeds, ToDoubleFunction<Work> figure) {
    return speeds.stream()
        .mapToDouble(each -> figure.applyAsDouble(Objects.requireNonNull(each.work())))
        .sorted()
        .skip(speeds.size() / 2)
        .findFirst()
        .orElse(0);
  }

  double rate() {
    return speed == null ? 0 : speed.rate();
  }

  double provenRate() {
    return speed == null ? 0 : speed.provenRate();
  }

  /** Whether its last probe is this recent, and can prove that the part is slow. */
  boolean hasReliableProbe(double seconds) {
    return speed != null && speed.ageSeconds() <= seconds && !speed.wasDisturbed();
  }

  /** The seconds since its last probe. */
  double age() {
    return speed == null ? Double.POSITIVE_INFINITY : speed.ageSeconds();
  }

  /** Compares its probe with the others', in words. */
  String comparedWith(double usual) {
    Work did = speed == null ? null : speed.work();
    if (did != null && usual > 0) {
      return "it %s at no more than %d %% of the speed of other %s disks"
          .formatted(
              did.waitedForReads() ? "reads" : "writes",
              Math.max(1, Math.round(100 * rate() / usual)),
              kind);
    }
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
