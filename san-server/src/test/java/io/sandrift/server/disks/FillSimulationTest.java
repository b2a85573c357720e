package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.disks.DiskChoice;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.FreeSpaceByClass;
import io.sandrift.volume.placement.PlacementCandidates;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.PartitionFacts;
import io.sandrift.volume.repartition.PlanMaker;
import io.sandrift.volume.repartition.PlanRequest;
import io.sandrift.volume.repartition.PlanResult;
import io.sandrift.volume.repartition.Rebalance;
import io.sandrift.volume.repartition.ServerFacts;
import io.sandrift.volume.repartition.VolumeFacts;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.Fullness.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fills clusters with volumes of two copies until one copy finds no space. The production code
 * places the copies, chooses their disks, and sheds from a full disk. Each word of a cluster is a
 * server, and each digit a disk of that many TiB.
 */
@Tag("S12")
class FillSimulationTest {
  private static final long TIB = 1L << 40;
  private static final int PARTITIONS = 64;
  private static final int SEEDS = 2;

  /** About so many volumes fill a cluster. */
  private static final int VOLUMES = 100;

  /** Thin volumes grow to their sizes in so many steps. */
  private static final int STEPS = 50;

  private static final String SIXTEEN_SERVERS = "1 1 1 2 2 2 4 4 4 12 12 24 124 124 1244 4444";

  static List<String> smallClusters() {
    return List.of(
        "124 124",
        "124 124 1244",
        "12 124 1244",
        "1 2 124",
        "1 12 124 44 1244",
        "1 2 4 12 24 124 124 1244 4444",
        "4 4 124");
  }

  @ParameterizedTest
  @MethodSource("smallClusters")
  @ValueSource(strings = SIXTEEN_SERVERS)
  void volumesThatAreFilledOneAfterTheOtherUseNineTenths(String servers) {
    Seeds.each(
        SEEDS,
        seed -> {
          Cluster cluster = new Cluster(servers, seed);
          boolean hasRoom = true;
          while (hasRoom) {
            hasRoom = cluster.write(cluster.create(), 1);
          }
          assertThat(cluster.usedShare()).isGreaterThan(0.9);
        });
  }

  @ParameterizedTest
  @MethodSource("smallClusters")
  void thinVolumesThatGrowTogetherUseNineTenths(String servers) {
    Seeds.each(
        SEEDS,
        seed -> {
          Cluster cluster = new Cluster(servers, seed);
          List<Volume> volumes =
              IntStream.range(0, VOLUMES).mapToObj(i -> cluster.create()).toList();
          boolean hasRoom = true;
          while (hasRoom) {
            hasRoom = volumes.stream().allMatch(volume -> cluster.write(volume, STEPS));
          }
          assertThat(cluster.usedShare()).isGreaterThan(0.9);
        });
  }

  /** Here each volume uses only six servers, so some fill early. */
  @Test
  void oneRebalancingAtTheAlertLetsThinVolumesUseNineTenthsOfALargeCluster() {
    Seeds.each(
        SEEDS,
        seed -> {
          Cluster cluster = new Cluster(SIXTEEN_SERVERS, seed);
          List<Volume> volumes =
              IntStream.range(0, VOLUMES).mapToObj(i -> cluster.create()).toList();
          boolean isRebalanced = false;
          while (volumes.stream().allMatch(volume -> cluster.write(volume, STEPS))) {
            if (!isRebalanced && cluster.hasFillingServer()) {
              cluster.rebalance(volumes);
              isRebalanced = true;
            }
          }
          assertThat(cluster.usedShare()).isGreaterThan(0.9);
        });
  }

  private record Volume(VolumeId id, long bytes, List<List<Copy>> partitions) {}

  private static final class Copy {
    final Server server;
    int disk;
    long bytes;

    Copy(Server server, int disk) {
      this.server = server;
      this.disk = disk;
    }
  }

  private static final class Cluster {
    private final Map<ServerId, Server> servers = new TreeMap<>();
    private final Random random;

    /**
     * What two copies allow: half of all space, and no more than the largest server's partners
     * have.
     */
    private final long allowed;

    private long written;

    Cluster(String words, long seed) {
      random = new Random(seed);
      for (String disks : words.split(" ")) {
        ServerId id = new ServerId("s" + servers.size());
        servers.put(id, new Server(id, disks));
      }
      long all = servers.values().stream().mapToLong(Server::free).sum();
      long largest = servers.values().stream().mapToLong(Server::free).max().orElseThrow();
      allowed = Math.min(all / 2, all - largest);
    }

    double usedShare() {
      return (double) written / allowed;
    }

    Volume create() {
      long bytes = (long) (allowed / VOLUMES * (0.2 + 1.6 * random.nextDouble())) >> 20 << 20;
      VolumeName name = new VolumeName("v");
      VolumeId id = new VolumeId(new UUID(random.nextLong(), random.nextLong()));
      Map<ServerId, Double> weights = new HashMap<>();
      Map<ServerId, ClusterSpace.Server> space = new HashMap<>();
      servers.forEach(
          (server, its) -> {
            weights.put(server, 1.0);
            Fullness fullness = new Fullness(its.capacity(), its.capacity() - its.free());
            space.put(server, new ClusterSpace.Server(fullness, 0));
          });
      List<PartitionState> entries =
          PlacementCandidates.of(
                  weights, true, Set.of(), FreeSpaceByClass.UNKNOWN, new ClusterSpace(space, 0))
              .place(
                  new LineageSpec(
                      id,
                      name,
                      name,
                      false,
                      bytes,
                      1 << 20,
                      PARTITIONS,
                      2,
                      1,
                      "",
                      Locality.STRIPED),
                  2,
                  Map.of());
      List<List<Copy>> partitions = new ArrayList<>();
      entries.forEach(entry -> partitions.add(new ArrayList<>()));
      servers.forEach(
          (server, its) -> {
            List<Integer> here =
                IntStream.range(0, PARTITIONS)
                    .filter(p -> entries.get(p).replicas().contains(server))
                    .boxed()
                    .toList();
            its.place(here, random)
                .forEach((partition, copy) -> partitions.get(partition).add(copy));
          });
      return new Volume(id, bytes, partitions);
    }

    boolean hasFillingServer() {
      return servers.values().stream()
          .anyMatch(its -> its.free() < Level.FILLING.headroom(its.capacity()));
    }

    /** Carries out the plan of {@code repartition run --rebalance capacity}. */
    void rebalance(List<Volume> volumes) {
      ClusterFacts standing =
          new ClusterFacts(
              servers.values().stream()
                  .map(
                      its ->
                          new ServerFacts(
                              its.id, 1, its.capacity(), its.free(), 0, false, "", Map.of()))
                  .toList(),
              volumes.stream().map(Cluster::standing).toList());
      PlanResult planning =
          PlanMaker.plan(
              standing, new PlanRequest(Set.of(), Set.of(), Rebalance.CAPACITY, Set.of()), 0);
      for (Move move : ((PlanResult.Planned) planning).plan().moves()) {
        Volume volume =
            volumes.stream()
                .filter(its -> its.id().equals(move.volumeId()))
                .findAny()
                .orElseThrow();
        volume
            .partitions()
            .get(move.partition())
            .replaceAll(copy -> copy.server.id.equals(move.from()) ? moved(copy, move.to()) : copy);
      }
    }

    private static VolumeFacts standing(Volume volume) {
      List<PartitionFacts> partitions = new ArrayList<>();
      for (List<Copy> copies : volume.partitions()) {
        List<ServerId> at = copies.stream().map(copy -> copy.server.id).toList();
        partitions.add(new PartitionFacts(at.get(0), copies.get(0).bytes, 0, at, List.of()));
      }
      return new VolumeFacts(new VolumeName("v"), volume.id(), partitions, "", Set.of(), 0);
    }

    private Copy moved(Copy old, ServerId to) {
      Server server = servers.get(to);
      Copy copy = server.place(List.of(0), random).get(0);
      assertThat(server.write(copy, old.bytes)).isTrue();
      old.server.drop(old);
      return copy;
    }

    /** Writes one of so many parts of a volume. Returns false if a copy finds no space. */
    boolean write(Volume volume, int parts) {
      long bytes = volume.bytes() / PARTITIONS / parts;
      for (List<Copy> copies : volume.partitions()) {
        if (!copies.stream().allMatch(copy -> copy.server.write(copy, bytes))) {
          return false;
        }
        written += bytes;
      }
      return true;
    }
  }

  private static final class Server {
    final ServerId id;
    private final Map<Integer, StoreUsage> disks = new TreeMap<>();
    private final List<Copy> copies = new ArrayList<>();

    Server(ServerId id, String sizes) {
      this.id = id;
      sizes
          .chars()
          .forEach(digit -> disks.put(disks.size(), new StoreUsage((digit - '0') * TIB, 0, 0)));
    }

    long capacity() {
      return disks.values().stream().mapToLong(StoreUsage::capacity).sum();
    }

    void drop(Copy copy) {
      copies.remove(copy);
      count(copy.disk, -copy.bytes);
    }

    long free() {
      return disks.values().stream().mapToLong(StoreUsage::free).sum();
    }

    Map<Integer, Copy> place(List<Integer> partitions, Random random) {
      Map<Integer, Long> free = new HashMap<>();
      disks.forEach((disk, usage) -> free.put(disk, usage.free()));
      Map<Integer, Copy> placed = new TreeMap<>();
      DiskChoice.choose(partitions, free, random)
          .forEach((partition, disk) -> placed.put(partition, new Copy(this, disk)));
      copies.addAll(placed.values());
      return placed;
    }

    boolean write(Copy copy, long bytes) {
      while (disks.get(copy.disk).free() < bytes) {
        if (!shed(copy.disk)) {
          return false;
        }
      }
      copy.bytes += bytes;
      count(copy.disk, bytes);
      return true;
    }

    private boolean shed(int from) {
      Map<Integer, DiskBalance.CandidateDisk> sites = new TreeMap<>();
      disks.forEach(
          (disk, its) ->
              sites.put(
                  disk,
                  new DiskBalance.CandidateDisk(
                      "ssd", new Fullness(its.capacity(), its.allocated()))));
      return DiskBalance.transferOptions(from, sites, true).stream()
          .anyMatch(way -> shed(from, way));
    }

    private boolean shed(int from, DiskBalance.TransferOption shedding) {
      Map<Integer, Long> sizes = new TreeMap<>();
      IntStream.range(0, copies.size())
          .filter(i -> copies.get(i).disk == from)
          .forEach(i -> sizes.put(i, copies.get(i).bytes));
      List<Integer> evening = DiskBalance.toShed(sizes, shedding.bytes());
      List<Integer> chosen =
          evening.isEmpty() ? DiskBalance.smallest(sizes, shedding.mostBytes()) : evening;
      for (int number : chosen) {
        Copy copy = copies.get(number);
        count(from, -copy.bytes);
        count(shedding.to(), copy.bytes);
        copy.disk = shedding.to();
      }
      return !chosen.isEmpty();
    }

    private void count(int disk, long bytes) {
      disks.compute(
          disk, (same, usage) -> new StoreUsage(usage.capacity(), usage.allocated() + bytes, 0));
    }
  }
}
