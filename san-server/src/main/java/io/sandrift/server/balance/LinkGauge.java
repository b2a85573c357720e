package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.OwnLink;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.PeerTraffic;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import io.sandrift.volume.balance.ServerReport.Speed;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the network for the data planner: finds the other servers that answer late, and probes
 * the speed of this server's own link. Thread-safe.
 */
public final class LinkGauge {

  private static final Topic<byte[], byte[]> ECHO = Topic.binary("balance.echo");
  private static final int ECHO_BYTES = 32 << 10;
  private static final Duration ECHO_TIMEOUT = Duration.ofSeconds(5);

  private static final double LATE_MILLIS = 10;
  private static final double LATE_FACTOR = 3;
  private static final int MAX_LATE_PEERS = 4;

  /** The mean follows about the last three seconds. */
  private static final double SMOOTHING_WEIGHT = 0.08;

  /** One answer counts as no later than this, or a server's start would be held against it. */
  private static final double MAX_DELAY_MILLIS = 500;

  private static final long FORGET_NANOS = Duration.ofSeconds(5).toNanos();

  private record Delay(double millis, long atNanos) {
    Delay then(Delay next) {
      return new Delay(millis + SMOOTHING_WEIGHT * (next.millis - millis), next.atNanos);
    }
  }

  private final PeerRpc calls;
  private final MeasurementInterference disturbances;
  private final Supplier<PeerTraffic> traffic;
  private final Supplier<Optional<OwnLink>> own;
  private final Map<ServerId, Delay> delays = new ConcurrentHashMap<>();
  private final SpeedProbe<List<Long>> probe =
      new SpeedProbe<>(SpeedProbe.LENGTH, Integer.MAX_VALUE / 2);

  /**
   * @param traffic begins to count this server's traffic with the others
   * @param own counts the hosts' traffic too, with which a probe shares the link
   */
  public LinkGauge(
      PeerCalls calls,
      Supplier<PeerTraffic> traffic,
      Supplier<Optional<OwnLink>> own,
      MeasurementInterference disturbances) {
    this.disturbances = disturbances;
    this.calls = new PeerRpc(calls);
    this.traffic = traffic;
    this.own = own;
  }

  void start() {
    calls.serve(ECHO, (from, bytes) -> CompletableFuture.completedFuture(bytes));
  }

  void answeredAfter(ServerId peer, long nanos) {
    if (disturbances.affect(peer)) {
      return;
    }
    Delay next = new Delay(Math.min(MAX_DELAY_MILLIS, nanos / 1e6), System.nanoTime());
    delays.compute(peer, (same, mean) -> (mean == null ? new Delay(0, 0) : mean).then(next));
  }

  /** None if most are late, since the fault is then this server's own. */
  List<LatePeer> latePeers() {
    delays.values().removeIf(delay -> System.nanoTime() - delay.atNanos > FORGET_NANOS);
    List<LatePeer> latestFirst =
        delays.entrySet().stream()
            .map(each -> new LatePeer(each.getKey(), each.getValue().millis))
            .sorted(Comparator.comparingDouble(LatePeer::millis).reversed())
            .toList();
    return latestFirst.stream()
        .filter(
            peer ->
                peer.millis()
                    > Math.max(
                        LATE_MILLIS,
                        LATE_FACTOR * latestFirst.get(latestFirst.size() / 2).millis()))
        .limit(MAX_LATE_PEERS)
        .toList();
  }

  /** Sends data to the fastest of these servers, which sends them back. */
  void probe(Collection<ServerId> peers) {
    Delay unknown = new Delay(LATE_MILLIS, 0);
    peers.stream()
        .min(Comparator.comparingDouble(peer -> delays.getOrDefault(peer, unknown).millis))
        .ifPresent(this::probe);
  }

  private void probe(ServerId peer) {
    PeerTraffic counted = traffic.get();
    LongAdder echoed = new LongAdder(); // the probe's own connection may be too new to be counted
    probe.begin(
        (lane, shouldContinue) -> {
          while (shouldContinue.getAsBoolean()) {
            echoed.add(calls.ask(peer, ECHO, new byte[ECHO_BYTES], ECHO_TIMEOUT).join().length);
          }
        },
        () ->
            Stream.of(
                    List.of(echoed.sum()),
                    counted.bytes(),
                    own.get().map(OwnLink::bytes).orElse(List.of()))
                .flatMap(List::stream)
                .toList(),
        () -> disturbances.affect(peer),
        counted::close);
  }

  /** Null before the first probe; 0 after a stall. */
  @Nullable Speed speed() {
    SpeedProbe.Result<List<Long>> last = probe.result();
    return last == null
        ? null
        : new Speed(
                last.hasStalled()
                    ? 0
                    : SpeedProbe.growth(last.before(), last.after()) / last.seconds(),
                last.age())
            .withDisturbance(last.wasDisturbed());
  }
}
