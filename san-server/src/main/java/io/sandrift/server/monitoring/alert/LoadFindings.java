package io.sandrift.server.monitoring.alert;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks load samples against thresholds, and produces alert findings for saturation, high latency,
 * slow flushes, low heap and an imbalanced cluster. Does no I/O.
 */
public final class LoadFindings {
  private static final double MAX_PRESSURE = 0.9;
  private static final double MAX_P99_MILLIS = 100;
  private static final double MAX_FLUSH_MILLIS = 250;
  private static final double MAX_GC_PAUSE = 0.1;
  private static final double MAX_HEAP = 0.95;
  private static final double MAX_IMBALANCE = 1.5;
  private static final double BUSY = 0.5;

  private LoadFindings() {}

  /** Judges this server, whose heap is in use to the given share. */
  public static List<Finding> of(ServerLoad load, SystemLoad all, double heapShare) {
    Sample sample = load.sample();
    List<Finding> findings = new ArrayList<>();
    if (sample == null) {
      return findings;
    }
    Impairment impairment = load.impairment();
    if (impairment != null) {
      findings.add(new Finding(AlertType.SERVER_IMPAIRED, describe(load.server(), impairment)));
    } else if (sample.hasFullLink()) {
      FullLinkAdvice.describe(sample, all)
          .ifPresent(text -> findings.add(new Finding(AlertType.SATURATED, text)));
    } else if (load.pressure().value() > MAX_PRESSURE
        && load.pressure().largest().bottleneck() != Bottleneck.DISK) {
      findings.add(
          new Finding(
              AlertType.SATURATED,
              "server %s is saturated, at a pressure of %.2f; 'sandrift load' shows which resource is short"
                  .formatted(load.server(), load.pressure().value())));
    }
    double p99Millis = sample.latencyP99Micros() / 1000;
    if (p99Millis > MAX_P99_MILLIS) {
      findings.add(
          new Finding(
              AlertType.LATENCY_HIGH,
              "one command in a hundred takes %.0f ms at server %s; check its disk and 'sandrift load'"
                  .formatted(p99Millis, load.server())));
    }
    if (sample.flushMillis() > MAX_FLUSH_MILLIS) {
      findings.add(
          new Finding(
              AlertType.FLUSH_SLOW,
              "a flush takes %.0f ms at server %s; check its disk"
                  .formatted(sample.flushMillis(), load.server())));
    }
    if (sample.storeStalled() > 0) {
      findings.add(
          new Finding(
              AlertType.STORE_STALLED,
              "server %s holds writes back; check its disks".formatted(load.server())));
    }
    if (sample.gcPause() > MAX_GC_PAUSE || heapShare > MAX_HEAP) {
      findings.add(
          new Finding(
              AlertType.MEMORY_SHORT,
              "server %s is short of Java heap: %.0f %% is in use, and garbage collection takes %.0f %% of the time; raise -Xmx in SANDRIFT_JAVA_OPTS, and restart it"
                  .formatted(load.server(), 100 * heapShare, 100 * sample.gcPause())));
    }
    return findings;
  }

  /**
   * A hung or failed disk stalls its store, and has an alert of its own. A store also counts as
   * stalled while none of its disks takes copies.
   */
  public static List<Finding> withoutExplainedStall(List<Finding> all, boolean takesCopies) {
    Set<AlertType> causes = Set.of(AlertType.DISK_HUNG, AlertType.DISK_FAILED);
    return !takesCopies || all.stream().map(Finding::type).anyMatch(causes::contains)
        ? all.stream().filter(each -> each.type() != AlertType.STORE_STALLED).toList()
        : all;
  }

  /** A nearly idle cluster is never imbalanced. Draining servers are meant to be idle. */
  public static Optional<Finding> ofCluster(SystemLoad all) {
    SystemLoad load =
        SystemLoad.of(all.at(), all.alive().stream().filter(each -> !each.isDraining()).toList());
    String words = "the busiest server has %.1f times the mean pressure; see 'sandrift load'";
    return load.imbalance() > MAX_IMBALANCE && load.max() > BUSY
        ? Optional.of(new Finding(AlertType.IMBALANCED, words.formatted(load.imbalance())))
        : Optional.empty();
  }

  /** Says what is wrong with an impaired server, and what to do. */
  public static String describe(ServerId server, Impairment impairment) {
    return switch (impairment.cause()) {
      case LINK ->
          "the link of server %s to its hosts is full at %.0f %% of the usual throughput; check its cable and switch port (ethtool, iperf3)"
              .formatted(server, 100 * impairment.capacity());
      case PEERS ->
          "the link of server %s to the other servers is slow or loses packets; check its cable and switch port (ping, ethtool)"
              .formatted(server);
      case DISK -> "the disks of server %s are slow".formatted(server); // the planner finds those
      case PROCESSOR ->
          "server %s waits for its processors much longer than the others; look for other programs there (top)"
              .formatted(server);
      case ERRORS ->
          "server %s answers commands with errors; check its disk and its log".formatted(server);
    };
  }
}
