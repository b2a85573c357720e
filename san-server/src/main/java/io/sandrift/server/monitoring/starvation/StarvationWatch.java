package io.sandrift.server.monitoring.starvation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.CalmReadings;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.load.task.RunningClock;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks whether this server is short of processor time or is swapping. It provides
 * the finding for the alert {@code ServerStarved}, and the related metrics.
 */
public final class StarvationWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StarvationWatch.class);

  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final ServerId self;
  private final Worker thread;
  private final KernelCounters kernel = new KernelCounters(Path.of("/"));
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans();

  private long stoppedNanos = RunningClock.SYSTEM.paused();
  private long collectingMillis = collectingMillis();
  private volatile StarvationReading last =
      kernel.read(System.nanoTime() / 1e9, 0, ProcessorLag.SYSTEM.waits());
  private volatile Optional<Finding> finding = Optional.empty();

  /**
   * @param thread is closed with the watch
   */
  public StarvationWatch(ServerId self, Worker thread, Measurements metrics) {
    this.self = self;
    this.thread = thread;
    metrics.register(ServerMetrics.PAUSED, () -> last.paused());
    metrics.register(ServerMetrics.TIMEOUT_STRETCH, ProcessorLag.SYSTEM::stretch);
    metrics.register(ServerMetrics.CPU_THROTTLED, () -> last.throttling().waited());
    metrics.register(ServerMetrics.CPU_STALLED, () -> last.stalls().cgroup());
    metrics.register(ServerMetrics.MAJOR_FAULTS, () -> last.paging().majorFaults());
    metrics.register(ServerMetrics.SWAPPED, () -> last.paging().swappedBytes());
  }

  /**
   * Called once the server serves.
   *
   * @param onChange told when a shortage begins or ends; must not block
   */
  public void start(Consumer<Optional<Finding>> onChange) {
    StarvationRule rule = new StarvationRule(read(), Runtime.getRuntime().availableProcessors());
    thread.every(
        PERIOD,
        () -> {
          boolean wasStarved = finding.isPresent();
          finding =
              rule.next(read())
                  .filter(words -> !CalmReadings.ARE_ON)
                  .map(
                      words ->
                          new Finding(AlertType.SERVER_STARVED, "server " + self + " " + words));
          if (finding.isPresent() != wasStarved) {
            onChange.accept(finding);
            finding.ifPresent(now -> LOG.warn("The {}", now.summary()));
          }
        });
  }

  /** Empty unless this server is starved now. On any thread. */
  public Optional<Finding> finding() {
    return finding;
  }

  /** Pauses for garbage collection are left out, since they call for more heap. */
  private StarvationReading read() {
    long stopped = RunningClock.SYSTEM.paused();
    long collecting = collectingMillis();
    double paused = (stopped - stoppedNanos) / 1e9 - (collecting - collectingMillis) / 1e3;
    stoppedNanos = stopped;
    collectingMillis = collecting;
    StarvationReading now =
        kernel.read(
            System.nanoTime() / 1e9,
            last.paused() + Math.max(0, paused),
            ProcessorLag.SYSTEM.waits());
    last = now;
    return now;
  }

  private long collectingMillis() {
    return collectors.stream().mapToLong(each -> Math.max(0, each.getCollectionTime())).sum();
  }

  @Override
  public void close() {
    thread.close();
  }
}
