package io.sandrift.server.hosting;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.SimulatedServer.Placed;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.partition.PartitionMaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The loss of one {@link SimulatedServer}. Each volume is open at its own servers and at those of
 * its hosts. The timeouts of replication are waited out:
 *
 * <pre>
 *   0.0 s  a host of every tenth volume begins to wait for the lost primary
 *   1.0 s  primaries remove the lost server from their in-sync sets
 *   1.5 s  the read leases granted to it expire, and its secondaries take over
 * </pre>
 */
final class SimulatedLoss {
  private static final long SILENCE_MILLIS = 1000;
  private static final long PROMISE_MILLIS = 1500;
  private static final long REPEAT_MILLIS = 100;
  private static final long REQUEST_PAUSE_MILLIS = 80;
  private static final int VOLUMES_PER_WAITING_HOST = 10;

  private final ServerId lost;
  private final Map<ServerId, SimulatedServer> servers;
  private final List<Placed> volumes = new ArrayList<>();
  private final AtomicInteger repeated = new AtomicInteger();

  /** The time of the loss. The futures in the lists give the seconds since then. */
  private final CompletableFuture<Long> loss = new CompletableFuture<>();

  private final List<CompletableFuture<Double>> removals = new ArrayList<>();
  private final List<CompletableFuture<Double>> takeovers = new ArrayList<>();
  private final List<CompletableFuture<Double>> requests = new ArrayList<>();

  SimulatedLoss(ServerId lost, Map<ServerId, SimulatedServer> servers) {
    this.lost = lost;
    this.servers = servers;
  }

  /** Opens a volume of the server that will be lost. */
  void add(Placed placed, List<SimulatedServer> ofHosts) {
    Map<SimulatedServer, PartitionMapFollower> followers = new HashMap<>();
    Stream.concat(placed.map().servers().stream().map(servers::get), ofHosts.stream())
        .filter(server -> !server.id.equals(lost))
        .forEach(server -> followers.computeIfAbsent(server, first -> server.follow(placed)));
    List<CompletableFuture<Double>> itsTakeovers = new ArrayList<>();
    for (int i = 0; i < placed.map().size(); i++) {
      int partition = i;
      PartitionState entry = placed.map().entry(partition);
      if (entry.inSync().contains(lost)) {
        SimulatedServer heir = servers.get(afterLoss(entry).primary());
        boolean isTakeover = entry.primary().equals(lost);
        Supplier<CompletableFuture<?>> change =
            () -> heir.proceedWithout(lost, placed, followers.get(heir), partition);
        (isTakeover ? itsTakeovers : removals)
            .add(
                heir.tickAfter(loss, isTakeover ? PROMISE_MILLIS : SILENCE_MILLIS)
                    .thenComposeAsync(tick -> untilDone(heir, change), heir.loop));
      }
    }
    takeovers.addAll(itsTakeovers);
    if (volumes.size() % VOLUMES_PER_WAITING_HOST == 0) {
      SimulatedServer user = ofHosts.stream().filter(followers::containsKey).findFirst().get();
      requests.add(
          loss.thenCompose(at -> request(user, followers.get(user), all(itsTakeovers.stream()))));
    }
    volumes.add(placed);
  }

  /** Completes when no set has the lost server, and no host waits. */
  CompletableFuture<?> begin() {
    loss.complete(System.nanoTime());
    return all(Stream.of(removals, takeovers, requests).flatMap(List::stream));
  }

  /** Prints the times, and checks that each change was made once and none has undone another. */
  void report(PartitionMaps maps) {
    System.out.printf("%n| After the loss | How many | Median | All |%n|---|---|---|---|%n");
    row("sets without the lost secondary", removals);
    row("partitions with a new primary", takeovers);
    row("waiting hosts served", requests);
    Map<VolumeId, PartitionMap> found = maps.findAll(volumes.stream().map(Placed::volume).toList());
    int writes = 0;
    for (Placed placed : volumes) {
      PartitionMap map = found.get(placed.volume().id());
      if (!map.entries().equals(placed.map().entries().stream().map(this::afterLoss).toList())) {
        throw new IllegalStateException("the map of " + placed.volume().name() + " is wrong");
      }
      writes += map.version() - placed.map().version();
    }
    System.out.printf("%nMaps were written %d times; %d changes failed.%n", writes, repeated.get());
  }

  private CompletableFuture<Double> untilDone(
      SimulatedServer heir, Supplier<CompletableFuture<?>> change) {
    return change
        .get()
        .thenApply(done -> seconds())
        .exceptionallyComposeAsync(
            failure -> {
              if (repeated.getAndIncrement() == 0) {
                System.err.println("The first failed change: " + failure);
              }
              return untilDone(heir, change);
            },
            heir.after(REPEAT_MILLIS));
  }

  /** As {@code RequestRetry} does, until its server knows the new primaries and they serve. */
  private CompletableFuture<Double> request(
      SimulatedServer user, PartitionMapFollower follower, CompletableFuture<?> areLed) {
    if (follower.current().entries().stream().anyMatch(entry -> entry.primary().equals(lost))) {
      follower.expectChange();
    } else if (areLed.isDone()) {
      return CompletableFuture.completedFuture(seconds());
    }
    return loss.thenComposeAsync(
        at -> request(user, follower, areLed), user.after(REQUEST_PAUSE_MILLIS));
  }

  private PartitionState afterLoss(PartitionState entry) {
    return entry.inSync().contains(lost) ? entry.without(Set.of(lost)) : entry;
  }

  private double seconds() {
    return (System.nanoTime() - loss.join()) / 1e9;
  }

  private static void row(String what, List<CompletableFuture<Double>> times) {
    List<Double> seconds = times.stream().map(CompletableFuture::join).sorted().toList();
    System.out.printf(
        "| %s | %d | %.1f s | %.1f s |%n",
        what, seconds.size(), seconds.get(seconds.size() / 2), seconds.get(seconds.size() - 1));
  }

  private static CompletableFuture<?> all(Stream<? extends CompletableFuture<?>> each) {
    return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new));
  }
}
