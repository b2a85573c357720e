package io.sandrift.deploy.simulation;

import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Shares the servers' links among sessions, copies and probes. Each of these flows keeps a fixed
 * number of bytes in flight, so its rate is that number divided by its latency. The queue of a link
 * grows until the flows that cross it fit. The switch and the hosts' links are no bottleneck.
 */
final class SimulatedNetwork {

  /** A link that isn't full delays a flow by the time of a few packets. */
  private static final double BURST_BYTES = 4096;

  /** The latency of an idle cluster, without the time for which the bytes are on a link. */
  private static final double IDLE_SECONDS = 0.0003;

  private static final int ITERATIONS = 40;

  /** A stream of bytes over some links. */
  static final class Flow {
    /**
     * @param each the bytes on that link for each byte of the flow
     */
    private record Crossing(SimulatedLink link, Traffic each) {}

    private final List<Crossing> crossings = new ArrayList<>();
    double bytesInFlight;
    double maxRate = Double.POSITIVE_INFINITY;

    /** In bytes per second, as last calculated. */
    double rate;

    double latencySeconds;

    Flow(double bytesInFlight) {
      this.bytesInFlight = bytesInFlight;
    }

    Flow crossing(SimulatedLink link, Traffic each) {
      crossings.add(new Crossing(link, each));
      return this;
    }

    private void adapt() {
      latencySeconds = IDLE_SECONDS;
      for (Crossing at : crossings) {
        latencySeconds +=
            at.each.received() * at.link.in.waitSeconds + at.each.sent() * at.link.out.waitSeconds;
      }
      rate = Math.min(maxRate, bytesInFlight / latencySeconds);
    }

    private void load() {
      for (Crossing at : crossings) {
        at.link.in.bytesPerSecond += rate * at.each.received();
        at.link.out.bytesPerSecond += rate * at.each.sent();
      }
    }

    /** No link carries more than its speed, even while its queue is still growing. */
    private void fit() {
      double excess = 1;
      for (Crossing at : crossings) {
        double in = at.each.received() > 0 ? at.link.in.bytesPerSecond : 0;
        double out = at.each.sent() > 0 ? at.link.out.bytesPerSecond : 0;
        excess = Math.max(excess, Math.max(in, out) / at.link.speed);
      }
      rate /= excess;
    }
  }

  private final Map<ServerId, SimulatedLink> links = new LinkedHashMap<>();

  void add(SimulatedLink link) {
    links.put(link.server, link);
  }

  Collection<SimulatedLink> links() {
    return links.values();
  }

  SimulatedLink link(ServerId server) {
    return Objects.requireNonNull(links.get(server));
  }

  /** Calculates the flows' rates and the links' queues for one window. */
  void carry(List<Flow> flows) {
    for (int i = 0; i < ITERATIONS; i++) {
      flows.forEach(Flow::adapt);
      load(flows);
      for (SimulatedLink link : links()) {
        queue(link.in, link.speed);
        queue(link.out, link.speed);
      }
    }
    flows.forEach(Flow::fit);
    load(flows);
  }

  /** Repeated, this approaches the wait of a queue: service time × use / (1 − use). */
  private static void queue(SimulatedLink.Direction direction, double speed) {
    direction.waitSeconds =
        direction.bytesPerSecond / speed * (BURST_BYTES / speed + direction.waitSeconds);
  }

  private void load(List<Flow> flows) {
    for (SimulatedLink link : links()) {
      link.in.bytesPerSecond = 0;
      link.out.bytesPerSecond = 0;
    }
    flows.forEach(Flow::load);
  }
}
