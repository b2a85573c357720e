package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementStep;
import io.sandrift.volume.placement.PlacementTopology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Starts building new replicas on other servers, within the limits on concurrent transfers.
 * Partitions with the fewest replicas go first, and volumes in the trash last. Used by one thread.
 */
final class ReplicaBuilder {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaBuilder.class);

  /**
   * A replica that the policy asks for.
   *
   * @param copies that the partition has, or is getting
   * @param isSlow whether it is to be read from a slow disk or server
   */
  record WantedReplica(
      LineageSpec volume,
      int partition,
      UnsettledPartition led,
      PlacementStep.Build step,
      Transfer transfer,
      int copies,
      boolean isSlow) {

    /** Only one such repair runs at a time, or those of the healthy disks would starve. */
    boolean takesLong() {
      return isSlow && transfer.isUrgent() && !transfer.isSmall();
    }
  }

  private record Build(WantedReplica wish, ServerId to) {

    boolean isInFlight(PlacementTopology servers) {
      UnsettledPartition led = wish.led();
      return led.entry().replicas().contains(to)
          ? !led.entry().inSync().contains(to) && !led.isStuck(to, servers)
          : led.isChanging();
    }
  }

  private final ReplicaControl control;
  private final ReplicaDestinations destinations;
  private final LongSupplier nanoTime;
  private final List<Build> inFlight = new ArrayList<>();

  ReplicaBuilder(ReplicaControl control, PeerCalls calls, LongSupplier nanoTime) {
    this.control = control;
    this.destinations = new ReplicaDestinations(calls, nanoTime);
    this.nanoTime = nanoTime;
  }

  /** The best candidate that isn't known to lack free space. */
  Optional<ServerId> destination(WantedReplica wish) {
    return wish.step().candidates().stream()
        .filter(server -> destinations.mayHaveSpace(server, wish.transfer()))
        .findFirst();
  }

  /** Whether every candidate has answered that it lacks free space. */
  boolean fitsNowhere(WantedReplica wish) {
    return wish.step().candidates().stream()
        .allMatch(server -> destinations.lacksSpace(server, wish.transfer()));
  }

  boolean haveAnswered(Collection<ServerId> candidates) {
    return candidates.stream().noneMatch(destinations::isSilent);
  }

  /** The volumes whose missing copies don't fit. Waits for the other servers. */
  List<MissingCopies> withoutSpace(List<MissingCopies> volumes) {
    RebuildSpaceBudget budget =
        new RebuildSpaceBudget(server -> destinations.freeBytesAt(server, transfers(inFlight)));
    List<MissingCopies> refused = new ArrayList<>();
    for (MissingCopies volume : volumes.stream().sorted(MissingCopies.BY_NEED).toList()) {
      if (!budget.reserve(volume.bytes(), volume.candidates())) {
        refused.add(volume);
      }
    }
    return refused;
  }

  /** Whether a server that takes replicas in has begun to use its reserve. */
  boolean isOverfull(ServerId server) {
    return destinations.isOverfull(server);
  }

  /**
   * Starts the transfers that both the source and the destination can take now. Waits for the other
   * servers.
   *
   * @param watched all partitions that this server leads and that may need a change
   * @return whether anything has begun
   */
  boolean begin(
      List<WantedReplica> wishes, Set<UnsettledPartition> watched, PlacementTopology servers) {
    inFlight.removeIf(build -> !watched.contains(build.wish().led()) || !build.isInFlight(servers));
    List<Build> chosen = choose(wishes);
    int before = inFlight.size();
    destinations
        .ask(transfers(inFlight), transfers(chosen))
        .forEach(
            (server, admitted) -> {
              List<Build> asked = chosen.stream().filter(each -> each.to().equals(server)).toList();
              admitted.stream().mapToObj(asked::get).forEach(this::place);
            });
    return inFlight.size() > before;
  }

  private List<Build> choose(List<WantedReplica> wishes) {
    List<Transfer> leaving = new ArrayList<>();
    Map<Integer, List<Transfer>> byDisk = new HashMap<>();
    for (Build build : inFlight) {
      leaving.add(build.wish().transfer());
      ofItsDisk(build.wish(), byDisk).add(build.wish().transfer());
    }
    List<Build> chosen = new ArrayList<>();
    boolean hasLongOne = inFlight.stream().anyMatch(build -> build.wish().takesLong());
    Comparator<WantedReplica> byNeed =
        Comparator.comparing((WantedReplica wish) -> wish.volume().isInTrash())
            .thenComparingInt(WantedReplica::copies)
            .thenComparing(wish -> wish.step().cause());
    for (WantedReplica wish : wishes.stream().sorted(byNeed).toList()) {
      Optional<ServerId> to = destination(wish);
      if (to.isPresent()
          && (wish.transfer().isSmall() || !destinations.isBusy(to.get()))
          && !(hasLongOne && wish.takesLong())
          && wish.transfer().mayLeaveBeside(leaving, ofItsDisk(wish, byDisk))) {
        hasLongOne |= wish.takesLong();
        leaving.add(wish.transfer());
        ofItsDisk(wish, byDisk).add(wish.transfer());
        chosen.add(new Build(wish, to.get()));
      }
    }
    return chosen;
  }

  private List<Transfer> ofItsDisk(WantedReplica wish, Map<Integer, List<Transfer>> byDisk) {
    return byDisk.computeIfAbsent(
        control.diskOf(wish.volume().id(), wish.partition()), first -> new ArrayList<>());
  }

  private void place(Build build) {
    WantedReplica wish = build.wish();
    VolumeId volume = wish.volume().id();
    PartitionState entry = wish.led().entry();
    LOG.atLevel(wish.transfer().bytes() == 0 ? Level.DEBUG : Level.INFO)
        .log(
            "partition {} of volume '{}' gets a replica at {} ({}): {}",
            wish.partition(),
            wish.volume().name(),
            build.to(),
            wish.step().cause().name().toLowerCase(Locale.ROOT),
            new ByteSize(wish.transfer().bytes()));
    control.place(volume, wish.partition(), entry.epoch(), wish.step().replicas(entry, build.to()));
    wish.led().asked(nanoTime.getAsLong(), control.stretch());
    inFlight.add(build);
  }

  private static Map<ServerId, List<Transfer>> transfers(List<Build> builds) {
    return builds.stream()
        .collect(
            Collectors.groupingBy(
                Build::to,
                Collectors.mapping(build -> build.wish().transfer(), Collectors.toList())));
  }
}
