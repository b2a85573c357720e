package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionEntry;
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
 * Starts building new replicas on other servers, within the limits on concurrent transfers. Partitions with the fewest replicas go first, and volumes in the trash last. Used by one thread.
 */
final class ReplicaBuilder {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaBuilder.class);

  /**
   * A replica that the policy asks for.
   *
   * @param copies that the partition has, or is getting
   * @param isSlow whether it is to be read from a slow disk or server
   */
  record Wish(
      LineageSpec volume,
      int partition,
      LedPartition led,
      PlacementStep.Build step,
      Transfer transfer,
      int copies,
      boolean isSlow) {

    /** Only one such repair runs at a time, or those of the healthy disks would starve. */
    boolean takesLong() {
      return isSlow && transfer.isUrgent() && !transfer.isSmall();
    }
  }

  private record Build(Wish wish, ServerId to) {

    boolean isUnderWay(PlacementTopology servers) {
      LedPartition led = wish.led();
      return led.entry().replicas().contains(to)
          ? !led.entry().inSync().contains(to) && !led.isStuck(to, servers)
          : led.isChanging();
    }
  }

  private final ReplicaControl control;
  private final Destinations destinations;
  private final LongSupplier nanoTime;
  private final List<Build> underWay = new ArrayList<>();

  ReplicaBuilder(ReplicaControl control, PeerCalls calls, LongSupplier nanoTime) {
    this.control = control;
    this.destinations = new Destinations(calls, nanoTime);
    this.nanoTime = nanoTime;
  }

  /** The best candidate that isn't known to lack free space. */
  Optional<ServerId> destination(Wish wish) {
    return wish.step().candidates().stream()
        .filter(server -> destinations.mayHaveRoom(server, wish.transfer()))
        .findFirst();
  }

  /** Whether every candidate has answered that it lacks free space. */
  boolean fitsNowhere(Wish wish) {
    return wish.step().candidates().stream()
        .allMatch(server -> destinations.lacksRoom(server, wish.transfer()));
  }

  boolean haveAnswered(Collection<ServerId> candidates) {
    return candidates.stream().noneMatch(destinations::isSilent);
  }

  /** The volumes whose missing copies don't fit. Waits for the other servers. */
  List<MissingCopies> withoutRoom(List<MissingCopies> volumes) {
    RoomBudget budget = new RoomBudget(server -> destinations.roomAt(server, transfers(underWay)));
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
   * Starts the transfers that both the source and the destination can take now. Waits for the other servers.
   *
   * @param watched all partitions that this server leads and that may need a change
   * @return whether anything has begun
   */
  boolean begin(List<Wish> wishes, Set<LedPartition> watched, PlacementTopology servers) {
    underWay.removeIf(build -> !watched.contains(build.wish().led()) || !build.isUnderWay(servers));
    List<Build> chosen = choose(wishes);
    int before = underWay.size();
    destinations
        .ask(transfers(underWay), transfers(chosen))
        .forEach(
            (server, admitted) -> {
              List<Build> asked = chosen.stream().filter(each -> each.to().equals(server)).toList();
              admitted.stream().mapToObj(asked::get).forEach(this::place);
            });
    return underWay.size() > before;
  }

  private List<Build> choose(List<Wish> wishes) {
    List<Transfer> leaving = new ArrayList<>();
    Map<Integer, List<Transfer>> byDisk = new HashMap<>();
    for (Build build : underWay) {
      leaving.add(build.wish().transfer());
      ofItsDisk(build.wish(), byDisk).add(build.wish().transfer());
    }
    List<Build> chosen = new ArrayList<>();
    boolean hasLongOne = underWay.stream().anyMatch(build -> build.wish().takesLong());
    Comparator<Wish> byNeed =
        Comparator.comparing((Wish wish) -> wish.volume().isInTrash())
            .thenComparingInt(Wish::copies)
            .thenComparing(wish -> wish.step().cause());
    for (Wish wish : wishes.stream().sorted(byNeed).toList()) {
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

  private List<Transfer> ofItsDisk(Wish wish, Map<Integer, List<Transfer>> byDisk) {
    return byDisk.computeIfAbsent(
        control.diskOf(wish.volume().id(), wish.partition()), first -> new ArrayList<>());
  }

  private void place(Build build) {
    Wish wish = build.wish();
    VolumeId volume = wish.volume().id();
    PartitionEntry entry = wish.led().entry();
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
    underWay.add(build);
  }

  private static Map<ServerId, List<Transfer>> transfers(List<Build> builds) {
    return builds.stream()
        .collect(
            Collectors.groupingBy(
                Build::to,
                Collectors.mapping(build -> build.wish().transfer(), Collectors.toList())));
  }
}
