package io.sandrift.load.pressure;

import io.sandrift.load.link.Link;
import io.sandrift.load.pressure.Pressure.Part;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.Waits;
import java.util.EnumMap;
import java.util.Map;

/**
 * Computes a server's pressure, its normalised load, from a load sample. The pressure is the
 * largest of the parts below. The knee is the number of commands in flight above which the server's
 * latency climbs, and the unloaded p99 is its 99th percentile latency under light load.
 *
 * <pre>
 * DEPTH    (in flight − held by hosts) / knee
 * LATENCY  log(p99 / unloaded p99) / log(latency ratio), at most 1,
 *          × min(1, in flight / (depth share × knee))
 * NETWORK  share of its speed in use; for a full link at least 1, and the waits for it
 * STORAGE  the largest of: dirty bytes / limit, flush time / limit, share of time stalled
 * CPU      (share in use − guard) / (1 − guard), 0 below the guard
 *
 * LINK, PEERS      wait / 5 ms
 * DISK, PROCESSOR  wait / 10 ms
 * ERRORS           share of commands that fail / 1 %
 * </pre>
 *
 * <p>The knee and the unloaded p99 are the server's own, so that a number means the same on any
 * hardware: half of its capacity is 0.5 on a small server and on a large one. The upper parts show
 * how much of a resource is used. But hosts limit their commands in flight, so a slow server has no
 * more of them than a fast one. The lower parts show how long commands wait, have no upper limit,
 * and so tell saturated servers apart. An {@link Impairment} (a finding that the server performs
 * worse than the others) keeps its part high while the server has too few clients to measure it.
 *
 * <p>The latency part is 0 until the server has measured its unloaded latency. One slow peer among
 * several doesn't count for PEERS. Delays by other programs count for PROCESSOR only above twice
 * those of the other servers. A wait counts less while fewer than one command waits on average. All
 * figures are smoothed over a few seconds.
 *
 * <p>For example, 12 commands in flight at a knee of 24 give 0.5, and so does a p99 of 3 ms at an
 * unloaded p99 of 0.3 ms. A link that is 20 % used gives 0.2, 1 GiB of dirty data with flushes of
 * 100 ms gives 0.25, and processors that are 70 % used give 0. The pressure is then 0.5.
 */
public final class PressureFormula {

  public static final PressureFormula DEFAULT = new PressureFormula(PressureScale.DEFAULT);

  private static final double NETWORK_WAIT_MILLIS = 5;
  static final double WORK_WAIT_MILLIS = 10;
  private static final double FAILED_SHARE = 0.01;

  /**
   * As the server's own CPU use rises from this share to twice as much, processor waits are
   * increasingly attributed to its own load.
   */
  private static final double OWN_CPU = 0.4;

  private final PressureScale scale;

  public PressureFormula(PressureScale scale) {
    this.scale = scale;
  }

  /** The pressure of one sample. */
  public Pressure of(Sample sample) {
    Map<Part, Double> parts = new EnumMap<>(Part.class);
    parts.put(Part.DEPTH, depth(sample));
    parts.put(Part.LATENCY, latency(sample));
    parts.put(Part.NETWORK, fraction(sample.network()));
    parts.put(Part.STORAGE, storage(sample));
    parts.put(Part.CPU, fraction((sample.cpu() - scale.cpuGuard()) / (1 - scale.cpuGuard())));
    Impairment impairment = sample.knownWaits().impairment();
    for (Part part : Part.values()) {
      Bottleneck cause = part.bottleneck();
      if (cause != null) {
        double kept = impairment != null && impairment.cause() == cause ? impairment.pressure() : 0;
        double now = cause == Bottleneck.PROCESSOR ? processor(sample) : measured(sample, cause);
        if (isWaitForFullLink(sample, cause)) {
          parts.merge(Part.NETWORK, Math.max(1, now), Math::max);
          now = 0;
        }
        parts.put(part, Math.max(now, kept));
      }
    }
    double largest = parts.values().stream().mapToDouble(Double::doubleValue).max().orElse(0);
    return new Pressure(largest, parts);
  }

  /** A full link delays everything that crosses it, so those waits have no cause of their own. */
  private static boolean isWaitForFullLink(Sample sample, Bottleneck cause) {
    Link link = sample.link();
    return link != null && link.isFull() && isWaitFor(link, cause);
  }

  static boolean isWaitFor(Link link, Bottleneck cause) {
    return cause == Bottleneck.PEERS || (cause == Bottleneck.LINK && link.carriesHosts());
  }

  /** The pressure of one bottleneck in this sample's window, whatever was found earlier. */
  public double measured(Sample sample, Bottleneck cause) {
    Waits waits = sample.knownWaits();
    return switch (cause) {
      case LINK -> waits.linkMillis() / NETWORK_WAIT_MILLIS;
      case PEERS -> waits.peersMillis() / NETWORK_WAIT_MILLIS;
      case DISK -> waits.diskMillis() / WORK_WAIT_MILLIS;
      case PROCESSOR -> waits.processorMillis() / WORK_WAIT_MILLIS;
      case ERRORS -> waits.failedShare() / FAILED_SHARE;
    };
  }

  /**
   * Servers that share a busy machine all wait for its processors, and no move changes that. So
   * unless the server itself uses them, only what exceeds twice the usual wait counts.
   */
  private static double processor(Sample sample) {
    Waits waits = sample.knownWaits();
    double own = waits.processorMillis() * fraction(sample.cpu() / OWN_CPU - 1);
    return Math.max(own, waits.processorMillis() - 2 * waits.usualProcessorMillis())
        / WORK_WAIT_MILLIS;
  }

  private static double depth(Sample sample) {
    double depth = (sample.inFlight() - sample.knownWaits().heldByHosts()) / sample.knee();
    return Double.isFinite(depth) ? Math.max(0, depth) : 0;
  }

  private double latency(Sample sample) {
    if (sample.unloadedP99Micros() <= 0 || sample.latencyP99Micros() <= 0) {
      return 0;
    }
    double ratio = sample.latencyP99Micros() / sample.unloadedP99Micros();
    double excess = Math.log(ratio) / Math.log(scale.latencyRatio());
    // The slowest commands may be those of a slow host.
    double held = sample.knownWaits().heldByHosts();
    double own = held > 0 ? fraction(1 - held / sample.inFlight()) : 1;
    return own * fraction(excess) * fraction(depth(sample) / scale.depthShare());
  }

  private double storage(Sample sample) {
    double dirty = (double) sample.dirtyBytes() / scale.dirtyBytes();
    double flush = sample.flushMillis() / scale.flushTime().toMillis();
    return fraction(Math.max(Math.max(dirty, flush), sample.storeStalled()));
  }

  private static double fraction(double value) {
    return Double.isNaN(value) ? 0 : Math.min(1, Math.max(0, value));
  }
}
