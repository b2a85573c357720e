package io.sandrift.server.monitoring.metrics;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.monitor.Sampler;
import io.sandrift.load.pressure.ImpairmentDetector;
import io.sandrift.load.pressure.KneeEstimate;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.pressure.TypicalServer;
import io.sandrift.load.sample.CalmReadings;
import io.sandrift.load.sample.ResourceLoad;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.sample.Waits;
import io.sandrift.server.iscsi.session.CommandKind;
import io.sandrift.server.monitoring.waits.WaitSampler;
import io.sandrift.server.store.StoreActivity;
import io.sandrift.server.store.space.StoreUsage;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Computes this server's load {@link Sample} for each window, from the change in its counters since
 * the previous one. It also estimates the server's unloaded latency and its knee, the queue depth
 * above which latency rises. Confined to {@code load-monitor}; any thread may read {@link #last}.
 */
public final class ServerSampler implements Sampler {

  /** A sample lists only the heaviest resources. */
  private static final int MAX_RESOURCES = 64;

  /** Delay after which the operating system has started its own write-back. */
  private static final Duration WRITE_BACK = Duration.ofSeconds(30);

  /**
   * The weight of a new window in a sample's smoothed values. Values that drive decisions must not
   * jump.
   */
  static final double SMOOTHING = 0.4;

  /** Number of windows without a command after which all smoothed session figures have decayed. */
  static final int QUIET_WINDOWS = 30;

  /** How many windows with commands the reported latency is the median of. */
  private static final int LATENCY_WINDOWS = 5;

  private static final double NANOS_PER_SECOND = 1e9;
  private static final double NANOS_PER_MICRO = 1e3;
  private static final double NANOS_PER_MILLI = 1e6;

  private final ServerId self;
  private final MeasuredServer server;
  private final CommandMetrics commands;
  private final SamplerOptions options;
  private final Clock clock;
  private final MachineStats machine = new MachineStats();
  private final long networkBits;
  private final SessionSampler sessions = new SessionSampler();
  private final WaitSampler waits;
  private final LinkSampler links;
  private final ImpairmentDetector impairments;

  private KneeEstimate learned = KneeEstimate.INITIAL;
  private long sequence;
  private Totals totals;
  private Map<String, MeasuredResource> resources = new HashMap<>();
  private Map<String, ResourceLoad> resourceLoads = new HashMap<>();
  private final Deque<Growth> dirtyGrowth = new ArrayDeque<>();
  private final Deque<Latency> latencies = new ArrayDeque<>();
  private double inFlight;
  private double heldByHosts;
  private long sessionsVersion;
  private long quietWindows;
  private Commands lastCommands = new Commands(0, 0, 0, List.of());
  private volatile @Nullable Sample last;

  /** Everything counted, at the end of a window. */
  private record Totals(
      long nanos,
      long reads,
      long writes,
      long bytesRead,
      long bytesWritten,
      long busyNanos,
      long cpuNanos,
      long gcMillis,
      StoreActivity store) {}

  /** The sessions' activity in one window. */
  private record Commands(
      int sessions, double p50Micros, double p99Micros, List<SessionLoad> clients) {}

  /** The latency in one window in which commands have ended. */
  private record Latency(long window, double p50Micros, double p99Micros) {}

  /** Bytes that became dirty in a window. */
  private record Growth(long nanos, long bytes) {}

  public ServerSampler(
      ServerId self,
      MeasuredServer server,
      CommandMetrics commands,
      SamplerOptions options,
      Clock clock) {
    this.self = self;
    this.server = server;
    this.commands = commands;
    this.options = options;
    this.clock = clock;
    this.links = new LinkSampler(options.networkBitsPerSecond());
    this.waits = new WaitSampler(server.probes());
    this.impairments =
        new ImpairmentDetector(PressureFormula.DEFAULT, options.networkBitsPerSecond() / 8.0);
    this.networkBits =
        options.networkBitsPerSecond() > 0 || CalmReadings.ARE_ON
            ? options.networkBitsPerSecond()
            : MachineStats.networkBitsPerSecond();
    this.totals = totals(System.nanoTime());
  }

  /** The last sample; null before the first window has ended. */
  public @Nullable Sample last() {
    return last;
  }

  @Override
  public Sample sample() {
    Totals before = totals;
    Totals now = totals(Math.max(System.nanoTime(), before.nanos() + 1));
    totals = now;
    double seconds = (now.nanos() - before.nanos()) / NANOS_PER_SECOND;
    double cpu = share(now.cpuNanos() - before.cpuNanos(), seconds * machine.processors());
    long version = server.sessionsVersion();
    quietWindows =
        version == sessionsVersion && now.busyNanos() == before.busyNanos() ? quietWindows + 1 : 0;
    sessionsVersion = version;
    TypicalServer typical = TypicalServer.of(server.otherServers(), PressureFormula.DEFAULT);
    learned = learned.assuming(typical.knee());
    boolean isQuiet = quietWindows > QUIET_WINDOWS;
    if (!isQuiet) {
      lastCommands = measureCommands(before, now, seconds, cpu);
    }
    long flushes = CalmReadings.ARE_ON ? 0 : now.store().flushes() - before.store().flushes();
    double read = (now.bytesRead() - before.bytesRead()) / seconds;
    double written = (now.bytesWritten() - before.bytesWritten()) / seconds;
    Link link = server.link().map(own -> links.endWindow(own, seconds)).orElse(null);
    StoreUsage usage = server.storeUsage();
    List<ResourceLoad> partitions = resourceLoads(seconds);
    Waits waited =
        waits.sample(
            new WaitSampler.Activity(
                isQuiet ? List.of() : sessions.all(),
                sessions::addressOf,
                heldByHosts,
                sessions.failures(),
                partitions.stream().mapToDouble(ResourceLoad::operationsPerSecond).sum()),
            impairments.current(),
            typical.loopDelayMillis());
    Sample measured =
        new Sample(
            self,
            ++sequence,
            clock.instant(),
            Duration.ofNanos(now.nanos() - before.nanos()),
            lastCommands.sessions(),
            inFlight,
            options.knee() > 0 ? options.knee() : learned.knee(),
            (now.reads() - before.reads()) / seconds,
            (now.writes() - before.writes()) / seconds,
            read,
            written,
            lastCommands.p50Micros(),
            lastCommands.p99Micros(),
            options.unloadedP99Micros() > 0
                ? options.unloadedP99Micros()
                : learned.unloadedP99Micros(),
            cpu,
            networkShare(Math.max(read, written), link),
            dirty(before, now),
            flushes == 0
                ? 0
                : (now.store().flushNanos() - before.store().flushNanos())
                    / NANOS_PER_MILLI
                    / flushes,
            now.store().isStalled() ? 1 : 0,
            Math.min(1, (now.gcMillis() - before.gcMillis()) / 1000.0 / seconds),
            usage.allocated(),
            usage.capacity(),
            partitions,
            lastCommands.clients(),
            server.guaranteedIops(),
            CalmReadings.ARE_ON ? Waits.NONE : waited,
            link);
    Sample sample = impairments.evaluate(measured, typical);
    last = sample;
    return sample;
  }

  /** The use of the link to the hosts or of that to the other servers, whichever is fuller. */
  private double networkShare(double hostsBytesPerSecond, @Nullable Link link) {
    if (link != null && link.carriesHosts()) {
      return link.share();
    }
    double toHosts = networkBits == 0 ? 0 : Math.min(1, 8 * hostsBytesPerSecond / networkBits);
    return link == null ? toHosts : Math.max(toHosts, link.share());
  }

  private Commands measureCommands(Totals before, Totals now, double seconds, double cpu) {
    List<MeasuredSession> present = server.sessions();
    int outstanding = present.stream().mapToInt(MeasuredSession::inFlight).sum();
    long operations = now.reads() - before.reads() + now.writes() - before.writes();
    double depth = depth(now.busyNanos() - before.busyNanos(), operations, outstanding, seconds);
    inFlight += SMOOTHING * (depth - inFlight);
    sessions.endWindow(present, seconds);
    double held = Math.min(depth, sessions.heldByHosts());
    heldByHosts = smooth(heldByHosts, held);
    if (outstanding > 0) {
      quietWindows = 0;
    }
    Histogram times = commands.endWindow();
    if (operations > 0 && !CalmReadings.ARE_ON) {
      double p50 = times.getValueAtPercentile(50) / NANOS_PER_MICRO;
      double p99 = times.getValueAtPercentile(99) / NANOS_PER_MICRO;
      latencies.addLast(new Latency(sequence, p50, p99));
      double othersCpu = machine.cpuInUse() - cpu;
      // Commands that wait for a host say nothing about this server's speed.
      learned = held >= 1 ? learned : learned.after(depth, operations, p50, p99, othersCpu);
    }
    latencies.removeIf(old -> sequence - old.window() > QUIET_WINDOWS);
    if (latencies.size() > LATENCY_WINDOWS) {
      latencies.removeFirst();
    }
    boolean isIdle = operations == 0 && outstanding == 0;
    return new Commands(
        present.size(),
        isIdle ? 0 : steady(Latency::p50Micros),
        isIdle ? 0 : steady(Latency::p99Micros),
        sessions.busiest());
  }

  /**
   * The mean number of commands in flight, by Little's law. If no command completed, the stuck
   * commands are counted instead.
   */
  static double depth(long busyNanos, long operations, int outstanding, double seconds) {
    double mean = busyNanos / NANOS_PER_SECOND / seconds;
    return operations == 0 ? Math.max(mean, outstanding) : mean;
  }

  /**
   * A percentile's median over the last windows in which commands have ended: one slow moment is
   * not a slow server. The other windows have no latency, and would hide rare or very slow
   * commands.
   */
  private double steady(ToDoubleFunction<Latency> percentile) {
    double[] sorted = latencies.stream().mapToDouble(percentile).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
  }

  /** Dirty bytes, limited to those written within the operating system's write-back delay. */
  private long dirty(Totals before, Totals now) {
    long grown = Math.max(0, now.store().dirtyBytes() - before.store().dirtyBytes());
    if (grown > 0) {
      dirtyGrowth.addLast(new Growth(now.nanos(), grown));
    }
    while (!dirtyGrowth.isEmpty()
        && now.nanos() - dirtyGrowth.getFirst().nanos() > WRITE_BACK.toNanos()) {
      dirtyGrowth.removeFirst();
    }
    long lately = 0;
    for (Growth growth : dirtyGrowth) {
      lately += growth.bytes();
    }
    return Math.min(now.store().dirtyBytes(), lately);
  }

  private List<ResourceLoad> resourceLoads(double seconds) {
    Map<String, MeasuredResource> seen = new HashMap<>();
    Map<String, ResourceLoad> loads = new HashMap<>();
    for (MeasuredResource now : server.resources()) {
      seen.put(now.resource(), now);
      MeasuredResource before = resources.get(now.resource());
      ResourceLoad earlier = resourceLoads.get(now.resource());
      if (before == null) {
        continue;
      }
      double ops = rate(now.operations() - before.operations(), seconds);
      double bytes = rate(now.bytes() - before.bytes(), seconds);
      ResourceLoad load =
          new ResourceLoad(
              now.resource(),
              smooth(earlier == null ? ops : earlier.operationsPerSecond(), ops),
              smooth(earlier == null ? bytes : earlier.bytesPerSecond(), bytes),
              smooth(earlier == null ? now.inFlight() : earlier.queue(), now.inFlight()));
      if (load.operationsPerSecond() > 0.01 || load.queue() > 0.01) {
        loads.put(now.resource(), load);
      }
    }
    resources = seen;
    resourceLoads = loads;
    if (loads.isEmpty()) {
      return List.of();
    }
    return loads.values().stream()
        .sorted(
            Comparator.comparingDouble(ResourceLoad::operationsPerSecond)
                .reversed()
                .thenComparing(ResourceLoad::resource))
        .limit(MAX_RESOURCES)
        .toList();
  }

  private Totals totals(long nanos) {
    return new Totals(
        nanos,
        commands.commands(CommandKind.READ),
        commands.commands(CommandKind.WRITE),
        commands.bytesRead(),
        commands.bytesWritten(),
        commands.busyNanos(),
        CalmReadings.ARE_ON ? 0 : machine.cpuNanos(),
        CalmReadings.ARE_ON ? 0 : machine.gcMillis(),
        server.storeActivity());
  }

  private static double smooth(double earlier, double now) {
    return earlier + SMOOTHING * (now - earlier);
  }

  private static double rate(long count, double seconds) {
    return Math.max(0, count) / seconds;
  }

  private static double share(long nanos, double seconds) {
    return Math.min(1, Math.max(0, nanos / NANOS_PER_SECOND / seconds));
  }
}
