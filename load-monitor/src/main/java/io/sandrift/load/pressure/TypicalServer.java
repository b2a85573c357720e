package io.sandrift.load.pressure;

import io.sandrift.load.link.Link;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Sample;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * The median load figures of a group of servers. A server compares itself with them to find out
 * whether it performs worse than the others. All figures are 0 if the group is empty.
 *
 * @param knee the queue depth above which latency climbs, as the median of all servers; the other
 *     figures cover only the servers that serve commands
 * @param work commands per second, where large commands count as several
 * @param linkBytesPerSecond on the link to the hosts, in the busier direction
 * @param peerBytesPerSecond likewise on the link to the other servers; 0 if that isn't measured
 * @param pressures the measured pressure (normalised load) of each bottleneck
 * @param loopDelayMillis of the servers whose event loops are late
 */
public record TypicalServer(
    double knee,
    double work,
    double linkBytesPerSecond,
    double peerBytesPerSecond,
    Map<Bottleneck, Double> pressures,
    double loopDelayMillis) {

  /** Transferring this many bytes is about as much work as one command. */
  private static final double BYTES_PER_COMMAND = 32 << 10;

  public static TypicalServer of(Collection<Sample> samples, PressureFormula formula) {
    List<Sample> busy = samples.stream().filter(sample -> work(sample) > 0).toList();
    // Older servers don't measure waits, so nobody can be found worse than they are.
    List<Sample> measuring = busy.stream().filter(sample -> sample.waits() != null).toList();
    List<Sample> late = samples.stream().filter(sample -> loopDelay(sample) > 0).toList();
    Map<Bottleneck, Double> pressures = new EnumMap<>(Bottleneck.class);
    for (Bottleneck cause : Bottleneck.values()) {
      pressures.put(cause, median(measuring, sample -> formula.measured(sample, cause)));
    }
    return new TypicalServer(
        median(samples, Sample::knee),
        median(measuring, TypicalServer::work),
        median(busy, TypicalServer::linkBytesPerSecond),
        median(busy, TypicalServer::peerBytesPerSecond),
        pressures,
        median(late, TypicalServer::loopDelay));
  }

  double pressure(Bottleneck cause) {
    return pressures.getOrDefault(cause, 0.0);
  }

  static double work(Sample sample) {
    return sample.operationsPerSecond() + sample.bytesPerSecond() / BYTES_PER_COMMAND;
  }

  static double linkBytesPerSecond(Sample sample) {
    Link link = sample.link();
    return link != null && link.carriesHosts()
        ? link.traffic().busier()
        : Math.max(sample.readBytesPerSecond(), sample.writtenBytesPerSecond());
  }

  static double peerBytesPerSecond(Sample sample) {
    Link link = sample.link();
    return link == null ? 0 : link.traffic().busier();
  }

  private static double loopDelay(Sample sample) {
    return sample.knownWaits().loopDelayMillis();
  }

  private static double median(Collection<Sample> samples, ToDoubleFunction<Sample> figure) {
    double[] sorted = samples.stream().mapToDouble(figure).sorted().toArray();
    return sorted.length == 0
        ? 0
        : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
