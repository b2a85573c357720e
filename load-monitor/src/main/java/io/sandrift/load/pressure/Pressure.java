package io.sandrift.load.pressure;

import io.sandrift.load.sample.Bottleneck;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How close a server is to its capacity: 0 is idle and 1 is saturated, on any hardware; more than 1
 * means that clients wait.
 *
 * @param value the largest of the parts
 * @param parts the used fraction of each of the server's resources
 */
public record Pressure(double value, Map<Part, Double> parts) {

  /** The resources that can saturate. */
  public enum Part {
    /** Commands in flight, relative to the knee. */
    DEPTH,
    /** The 99th percentile of latency, relative to its value under light load. */
    LATENCY,
    /** Network use. */
    NETWORK,
    /** Dirty bytes, flush time and stalls of the store. */
    STORAGE,
    /** Processors, as a guard: counts only when nearly all are busy. */
    CPU,
    /** Waiting in sockets and on the network to the hosts. */
    LINK(Bottleneck.LINK),
    /** Waiting on the network to the other servers. */
    PEERS(Bottleneck.PEERS),
    /** Waiting for the disks. */
    DISK(Bottleneck.DISK),
    /** Waiting for a processor. */
    PROCESSOR(Bottleneck.PROCESSOR),
    /** Commands that fail. */
    ERRORS(Bottleneck.ERRORS);

    private final @Nullable Bottleneck bottleneck;

    Part() {
      this.bottleneck = null;
    }

    Part(Bottleneck bottleneck) {
      this.bottleneck = bottleneck;
    }

    /** What clients wait for; null if the part measures use and not waiting. */
    public @Nullable Bottleneck bottleneck() {
      return bottleneck;
    }
  }

  /** The pressure of an idle server. */
  public static final Pressure NONE = new Pressure(0, Map.of());

  public Pressure {
    Map<Part, Double> sorted = new EnumMap<>(Part.class);
    sorted.putAll(parts);
    parts = Collections.unmodifiableMap(sorted);
  }

  /** The largest of the parts that moving partitions to other servers can change. */
  public double ofPartitions() {
    Bottleneck cause = largest().bottleneck();
    return cause == null || cause == Bottleneck.DISK
        ? Math.max(0, value)
        : parts.entrySet().stream()
            .filter(part -> part.getKey().bottleneck() == null || part.getKey() == Part.DISK)
            .mapToDouble(Map.Entry::getValue)
            .max()
            .orElse(0);
  }

  /** The part that gives the value; DEPTH when all are 0. */
  public Part largest() {
    Part largest = Part.DEPTH;
    for (Map.Entry<Part, Double> part : parts.entrySet()) {
      if (part.getValue() > parts.getOrDefault(largest, 0.0)) {
        largest = part.getKey();
      }
    }
    return largest;
  }
}
