package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.server.monitoring.diagnosis.Observation.Link;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Limits;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the summary and the advice that an administrator reads for each cause of a slow volume.
 * Each returned {@link CauseShare} has the share 1.
 */
record CauseTexts(String volume, Limits limits, PlannerFacts planner, Traffic traffic) {

  CauseShare limit() {
    return planner
        .limit()
        .filter(lowered -> limits.maxIops() == 0 || lowered.maxIops() < limits.maxIops())
        .map(CauseTexts::temporaryLimit)
        .orElseGet(this::ownLimit);
  }

  private static CauseShare temporaryLimit(NeighbourLimit limit) {
    return new CauseShare(
        Cause.LIMIT,
        1,
        limit.protects(),
        "Commands wait for a temporary limit of %d IOPS, so that %s gets its minimum."
            .formatted(limit.maxIops(), limit.protects()),
        "It ends when the disks have time for both. Add disks, or lower that minimum: 'sandrift volume limit %s --min-iops N'."
            .formatted(limit.protects()));
  }

  private CauseShare ownLimit() {
    boolean isIops =
        limits.maxBytesPerSecond() == 0
            || (limits.maxIops() > 0
                && traffic.commands() / limits.maxIops()
                    > traffic.bytes() / limits.maxBytesPerSecond());
    String limit =
        isIops ? limits.maxIops() + " IOPS" : new ByteSize(limits.maxBytesPerSecond()).perSecond();
    String raised =
        isIops
            ? "--max-iops " + 2 * limits.maxIops()
            : "--max-bandwidth " + new ByteSize(2 * limits.maxBytesPerSecond()).perSecond();
    return new CauseShare(
        Cause.LIMIT,
        1,
        "",
        "Commands wait for the volume's own limit of " + limit + ".",
        "Raise it, or allow a --burst: 'sandrift volume limit %s %s'.".formatted(volume, raised));
  }

  CauseShare host() {
    String depth = decimal(traffic.queueDepth());
    if (traffic.queueDepth() < Diagnosis.SHALLOW) {
      return new CauseShare(
          Cause.HOST,
          1,
          "",
          "The host keeps too few commands in flight: " + depth + " on average.",
          "Have the application send more at once (threads, asynchronous I/O, read-ahead),"
              + " and check the initiator's queue depth.");
    }
    return new CauseShare(
        Cause.HOST,
        1,
        "",
        "The servers wait for the host, which sends " + depth + " commands at a time.",
        "Raise the queue depth, and check the host's processors and its network to the servers.");
  }

  CauseShare idle(boolean isMounted) {
    return new CauseShare(
        Cause.HOST,
        1,
        "",
        isMounted ? "The host sent no commands." : "No host is logged in to the volume.",
        "Ask again while the slow work is running.");
  }

  CauseShare neighbour(String name, String place, double part) {
    return new CauseShare(
        Cause.NEIGHBOUR,
        1,
        name,
        "Volume %s causes %s of the load on %s.".formatted(name, percent(part), place),
        "Limit it: 'sandrift volume limit %s --max-iops N', or --max-bandwidth."
            .formatted(name.replaceFirst(":.*", "")));
  }

  CauseShare rebuild(Observation server, String place, double part) {
    return new CauseShare(
        Cause.REBUILD,
        1,
        server.server(),
        "A rebuild or move causes %s of the load on %s.".formatted(percent(part), place),
        "It ends by itself; 'sandrift cluster status' shows rebuilds."
            + " A move can wait: 'sandrift repartition pause'.");
  }

  static CauseShare slow(SlowPart slow) {
    return new CauseShare(
        slow.part().namesADisk() ? Cause.DISK : Cause.NETWORK,
        1,
        slow.part().server().value(),
        "Commands wait for %s, which is slow: %s.".formatted(slow.part().inWords(), slow.reason()),
        "Check it. 'sandrift balance status' shows what is being done.");
  }

  CauseShare disk(Observation server) {
    return planner
        .slowDiskOf(server.server())
        .map(CauseTexts::slow)
        .orElseGet(() -> busyDisk(server));
  }

  private static CauseShare busyDisk(Observation server) {
    return new CauseShare(
        Cause.DISK,
        1,
        server.server(),
        "Requests wait %s for the disk of %s."
            .formatted(millis(server.disk().meanSeconds()), server.server()),
        "Check that disk (iostat -x, smartctl). If it is healthy, it takes a faster one,"
            + " more memory for the page cache, or more servers.");
  }

  CauseShare standstill() {
    return new CauseShare(
        Cause.DISK,
        1,
        "",
        "No command ended, though all servers answer: a disk hangs, or writes wait for a copy.",
        "See 'sandrift volume show %s' and the servers' logs.".formatted(volume));
  }

  CauseShare network(Observation server, Link link) {
    String pair =
        Stream.of(server.server(), link.to()).sorted().collect(Collectors.joining(" and "));
    if (!link.answers()) {
      return new CauseShare(
          Cause.NETWORK,
          1,
          pair,
          "Server %s gets no answer from %s.".formatted(server.server(), link.to()),
          "Check that %s runs ('sandrift cluster status'), and the network between the two."
              .formatted(link.to()));
    }
    return new CauseShare(
        Cause.NETWORK,
        1,
        pair,
        "A round trip between %s takes %s.".formatted(pair, millis(link.roundTripSeconds())),
        "Check that link for errors, its speed and other traffic (ping, ethtool, iperf3).");
  }

  CauseShare hostLink(String server, Observation.HostLink link) {
    return new CauseShare(
        Cause.NETWORK,
        1,
        server,
        "Commands wait %s on the link between %s and its hosts, which carries %s Mbit/s%s."
            .formatted(
                millis(link.meanSeconds()),
                server,
                Math.round(8 * link.bytesPerSecond() / 1e6),
                link.isImpaired() ? ", much less than it should" : ""),
        link.isImpaired()
            ? "Check that server's cable and switch port (ethtool, iperf3)."
            : "If that is all that the server's or the host's link carries, use faster links"
                + " or more servers. If not, check them (ethtool, iperf3).");
  }

  CauseShare processor(Observation server) {
    return new CauseShare(
        Cause.PROCESSOR,
        1,
        server.server(),
        "Server %s waits for a processor %s of the time, and gets %s of its machine."
            .formatted(
                server.server(),
                percent(server.processor().waiting()),
                percent(server.processor().serverShare())),
        "Stop other programs there, give it more processors, or move clients away:"
            + " 'sandrift session move'.");
  }

  static CauseShare starved(String server, String alert) {
    return new CauseShare(
        Cause.PROCESSOR,
        1,
        server,
        "Commands wait for server %s, which has the alert ServerStarved.".formatted(server),
        "The " + alert + ".");
  }

  CauseShare none() {
    return new CauseShare(
        Cause.NONE,
        1,
        "",
        "The servers are busy with this volume's own commands: it is as fast as it gets.",
        "Nothing is wrong. For more, use larger commands or more sessions (multipath).");
  }

  private static String percent(double part) {
    return Math.round(100 * part) + " %";
  }

  private static String millis(double seconds) {
    return decimal(1000 * seconds) + " ms";
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }
}
