package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.placement.HomeServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the measurements for diagnosing a slow volume. It asks all servers to measure the volume
 * over the same few seconds, and serves such requests on this server. Safe for all threads.
 */
public final class ClusterProfiler implements AutoCloseable {

  public static final int MAX_SECONDS = 10;

  private static final Topic<Order, Observation> WATCH =
      Topic.json("diagnosis.watch", Order.class, Observation.class);
  private static final Topic<byte[], byte[]> PING = Topic.binary("diagnosis.ping");
  private static final byte[] NOTHING = {};
  private static final int PINGS = 20;

  /** How long after the end of its watch a server may answer. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private record Order(String volume, int seconds) {}

  /**
   * @param missing why a server's observation isn't there
   */
  public record Result(List<Observation> observations, Map<ServerId, String> missing) {}

  private final ProfiledServer server;
  private final PeerRpc pings;
  private final PeerRpc rpc;
  private final Worker thread = new Worker("diagnosis");

  public ClusterProfiler(ProfiledServer server, PeerCalls peers) {
    this.server = server;
    this.pings = new PeerRpc(peers);
    this.rpc = new PeerRpc(peers, thread);
  }

  /** Starts to answer other servers' requests. */
  public void start() {
    pings.serve(PING, (from, request) -> CompletableFuture.completedFuture(NOTHING));
    rpc.serve(WATCH, (from, order) -> watchHere(order));
  }

  @Override
  public void close() {
    thread.close();
  }

  public PlannerFacts plannerFacts(Volume volume) {
    return server.plannerFacts(volume);
  }

  /** The servers that have copies of the volume. */
  public List<ServerId> holders(Volume volume) {
    return server.partitionsOf(volume.lineage()).stream()
        .flatMap(entry -> entry.replicas().stream())
        .distinct()
        .toList();
  }

  public Forwarding forwarding(Volume volume, List<Observation> seen) {
    return Forwarding.of(
        volume.name(),
        server.localityOf(volume.lineage()),
        HomeServer.of(server.partitionsOf(volume.lineage())).orElse(null),
        seen);
  }

  /** Empty unless the servers and the volume's hosts are in several named zones. */
  public Optional<ZoneCrossing> crossing(Volume volume, List<Observation> seen) {
    Map<String, Long> primaries =
        server.partitionsOf(volume.lineage()).stream()
            .collect(
                Collectors.groupingBy(
                    entry -> server.zones().of(entry.primary()),
                    TreeMap::new,
                    Collectors.counting()));
    primaries.remove("");
    ZoneCrossing found = ZoneCrossing.of(primaries, seen);
    return Stream.concat(server.zones().servers().keySet().stream(), found.hosts().stream())
                .distinct()
                .count()
            > 1
        ? Optional.of(found)
        : Optional.empty();
  }

  /** Blocks for the given number of seconds, and a few more if a server doesn't answer. */
  public Result watch(Collection<ServerId> servers, VolumeName volume, int seconds) {
    Order order = new Order(volume.value(), seconds);
    Map<ServerId, CompletableFuture<Observation>> answers = new TreeMap<>();
    for (ServerId id : servers) {
      answers.put(id, rpc.ask(id, WATCH, order, TIMEOUT.plusSeconds(seconds)));
    }
    Result result = new Result(new ArrayList<>(), new TreeMap<>());
    answers.forEach(
        (id, answer) -> {
          try {
            result.observations().add(answer.join());
          } catch (CompletionException e) {
            result
                .missing()
                .put(
                    id,
                    isStarting(e)
                        ? "server " + id + " is starting"
                        : String.valueOf(FaultHandler.unwrapped(e).getMessage()));
          }
        });
    return result;
  }

  private CompletableFuture<Observation> watchHere(Order order) {
    Optional<Volume> volume = server.volume(new VolumeName(order.volume()));
    if (volume.isEmpty()) {
      return CompletableFuture.failedFuture(
          new PeerException(PeerException.Reason.REFUSED, "the volume is not known there"));
    }
    Duration time = Duration.ofSeconds(Math.min(MAX_SECONDS, order.seconds()));
    StoreRequestCounts store = new StoreRequestCounts(server, volume.get());
    VolumeProfiler watch = new VolumeProfiler(server, volume.get(), store);
    server.diskTimes().add(store);
    for (int i = 0; i < PINGS; i++) {
      thread.after(
          Duration.ofMillis(time.toMillis() * i / PINGS),
          () -> watch.peers().forEach(peer -> ping(watch, peer, time)));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          server.diskTimes().remove(store);
          return watch.end();
        },
        work -> thread.after(time, work));
  }

  private void ping(VolumeProfiler watch, ServerId peer, Duration limit) {
    long began = System.nanoTime();
    pings
        .ask(peer, PING, NOTHING, limit)
        .whenComplete(
            (answer, failure) -> {
              long nanos = System.nanoTime() - began;
              if (failure == null || isStarting(failure)) {
                thread.execute(() -> watch.pinged(peer, nanos));
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private static boolean isStarting(Throwable failure) {
    return FaultHandler.unwrapped(failure) instanceof PeerException refusal
        && refusal.reason() == PeerException.Reason.UNKNOWN_TOPIC;
  }
}
