package io.sandrift.volume.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.Draws;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.placement.RendezvousPlacement;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlanMakerTest {

  private static final long GIB = 1L << 30;
  private static final ServerId NEW = new ServerId("new");

  @Test
  @Tag("S12")
  void aServerThatJoinsIsGivenNoMoreThanTheLeastAndNearlyItsShare() {
    Draws.each(
        300,
        draw -> {
          long seed = draw.seed();
          ClusterFacts before = random(seed, 100 * GIB);
          List<ServerFacts> servers = new ArrayList<>(before.servers());
          double weight = 0.25 + new Random(seed).nextDouble() * 4;
          servers.add(new ServerFacts(NEW, weight, 1000 * GIB, 1000 * GIB, 0, false, "", Map.of()));
          ClusterFacts standing = new ClusterFacts(servers, before.volumes());

          Plan plan = planned(standing, PlanRequest.adding(NEW));

          assertThat(plan.bytes())
              .as("seed %d", seed)
              .isLessThanOrEqualTo(plan.leastBytes() * 105 / 100);
          assertThat(plan.moves()).allMatch(move -> move.to().equals(NEW));
          double share = weight / servers.stream().mapToDouble(ServerFacts::weight).sum();
          for (VolumeFacts volume : standing.volumes()) {
            long got = plan.moves().stream().filter(m -> m.volumeId().equals(volume.id())).count();
            assertThat((double) got)
                .as("partitions of %s, seed %d", volume.name(), seed)
                .isLessThan(share * volume.partitions().size() + 1);
          }
        });
  }

  @Test
  @Tag("S12")
  void aJoiningServerGetsItsShareOfEqualPartitionsToWithinOne() {
    Draws.each(
        100,
        draw -> {
          int servers = draw.anInt(1, 12);
          int percent = draw.anInt(1, 400);
          double weight = percent / 100.0;
          List<ServerFacts> all = servers(servers, 1000 * GIB);
          all.add(new ServerFacts(NEW, weight, 1000 * GIB, 1000 * GIB, 0, false, "", Map.of()));
          List<PartitionFacts> partitions = new ArrayList<>();
          for (int p = 0; p < 64; p++) {
            partitions.add(single(all.get(p % servers).id(), GIB, 0));
          }
          Plan plan =
              planned(
                  new ClusterFacts(all, List.of(volume("v", partitions))), PlanRequest.adding(NEW));
          double share = weight / (servers + weight) * 64;
          assertThat((double) plan.moves().size()).isBetween(share - 1, share + 1e-6);
          assertThat(plan.bytes()).isLessThanOrEqualTo(plan.leastBytes());
        });
  }

  @Test
  @Tag("S12")
  void inALargeClusterAJoiningServerGetsItsShareFromFewVolumes() {
    List<ServerFacts> all = servers(24, 10_000 * GIB);
    List<VolumeFacts> volumes = narrowVolumes(all);
    all.add(new ServerFacts(NEW, 1, 10_000 * GIB, 10_000 * GIB, 0, false, "", Map.of()));

    Plan plan = planned(new ClusterFacts(all, volumes), PlanRequest.adding(NEW));

    // A 25th of 100 volumes with 60 partitions each, in parts of ten.
    assertThat(plan.moves()).hasSizeBetween(230, 240);
    assertThat(plan.moves().stream().map(Move::volumeId).distinct()).hasSizeBetween(23, 24);
    assertThat(plan.bytes()).isLessThanOrEqualTo(plan.leastBytes());
  }

  @Test
  @Tag("S12")
  void inALargeClusterOneServerTakesALeavingServersPartOfAVolume() {
    List<ServerFacts> all = servers(24, 10_000 * GIB);

    Plan plan =
        planned(new ClusterFacts(all, narrowVolumes(all)), PlanRequest.removing(all.get(0).id()));

    assertThat(plan.moves().stream().map(move -> List.of(move.volumeId(), move.to())).distinct())
        .hasSize(plan.moves().size() / 10);
  }

  private static List<VolumeFacts> narrowVolumes(List<ServerFacts> servers) {
    List<VolumeFacts> volumes = new ArrayList<>();
    for (int v = 0; v < 100; v++) {
      List<PartitionFacts> partitions = new ArrayList<>();
      for (int p = 0; p < 60; p++) {
        partitions.add(single(servers.get((v + p % 6) % servers.size()).id(), GIB, 0));
      }
      volumes.add(volume("v" + v, partitions));
    }
    return volumes;
  }

  @Test
  @Tag("S12")
  void aServerThatLeavesGivesAwayAllThatItHasAndNothingElseMoves() {
    Draws.each(
        300,
        draw -> {
          long seed = draw.seed();
          ClusterFacts standing = random(seed, 100_000 * GIB);
          if (standing.servers().size() < 2) {
            return;
          }
          ServerId leaving = standing.servers().get(0).id();

          Plan plan = planned(standing, PlanRequest.removing(leaving));

          assertThat(plan.moves()).allMatch(move -> move.from().equals(leaving));
          assertThat(plan.moves()).hasSize((int) partitionsOf(standing, leaving));
          assertThat(plan.bytes()).as("seed %d", seed).isEqualTo(plan.leastBytes());
        });
  }

  @Test
  @Tag("S12")
  void noServerIsGivenMoreThanItHasRoomFor() {
    Draws.each(
        300,
        draw -> {
          long seed = draw.seed();
          int kind = draw.anInt(0, 3);
          ClusterFacts standing = random(seed, 20 * GIB);
          PlanRequest request =
              switch (kind) {
                case 0 -> PlanRequest.adding(standing.servers().get(0).id());
                case 1 -> PlanRequest.removing(standing.servers().get(0).id());
                case 2 -> rebalancing(Rebalance.CAPACITY);
                default -> rebalancing(Rebalance.LOAD);
              };
          if (!(PlanMaker.plan(standing, request, 1e8) instanceof PlanResult.Planned planned)) {
            return;
          }
          Map<ServerId, Long> arriving = new HashMap<>();
          planned
              .plan()
              .moves()
              .forEach(move -> arriving.merge(move.to(), move.bytes(), Long::sum));
          arriving.forEach(
              (server, bytes) ->
                  assertThat(bytes)
                      .as("to %s, seed %d", server, seed)
                      .isLessThanOrEqualTo(standing.server(server).orElseThrow().usableBytes()));
        });
  }

  @Test
  @Tag("S12")
  void rebalancingByCapacityMovesOnlyTheExcessAndLeavesTheFullestServerNoFuller() {
    Draws.each(
        200,
        draw -> {
          long seed = draw.seed();
          ClusterFacts standing = random(seed, 1000 * GIB);
          Plan plan = planned(standing, rebalancing(Rebalance.CAPACITY));
          assertThat(plan.bytes()).isLessThanOrEqualTo(plan.leastBytes());
          double fullestBefore =
              plan.effects().stream()
                  .mapToDouble(e -> (double) e.usedBytesBefore() / e.capacityBytes())
                  .max()
                  .orElseThrow();
          double fullestAfter =
              plan.effects().stream()
                  .mapToDouble(e -> (double) e.usedBytesAfter() / e.capacityBytes())
                  .max()
                  .orElseThrow();
          assertThat(fullestAfter).as("seed %d", seed).isLessThanOrEqualTo(fullestBefore + 1e-9);
        });
  }

  @Test
  @Tag("S12")
  @Tag("S3")
  void rebalancingByLoadLeavesTheBusiestServersLessBusy() {
    Draws.each(
        200,
        draw -> {
          long seed = draw.seed();
          ClusterFacts standing = random(seed, 1000 * GIB);
          Plan plan = planned(standing, rebalancing(Rebalance.LOAD));
          double[] before = descending(plan, ServerEffect::pressureBefore);
          double[] after = descending(plan, ServerEffect::pressureAfter);
          assertThat(Integer.signum(Arrays.compare(after, before)))
              .as("the first that differs is less; seed %d", seed)
              .isEqualTo(plan.moves().isEmpty() ? 0 : -1);
        });
  }

  private static double[] descending(Plan plan, ToDoubleFunction<ServerEffect> pressure) {
    return plan.effects().stream()
        .mapToDouble(effect -> -Math.rint(pressure.applyAsDouble(effect) * 1e9))
        .sorted()
        .map(negative -> 0 - negative)
        .toArray();
  }

  @Test
  @Tag("S12")
  void aPlanOnceCarriedOutLeavesNothingToBeDone() {
    Draws.each(
        100,
        draw -> {
          long seed = draw.seed();
          int kind = draw.anInt(0, 2);
          ClusterFacts standing = random(seed, 1000 * GIB);
          if (standing.servers().size() < 2) {
            return;
          }
          ServerId first = standing.servers().get(0).id();
          PlanRequest request =
              switch (kind) {
                case 0 -> PlanRequest.adding(first);
                case 1 -> PlanRequest.removing(first);
                default -> rebalancing(Rebalance.CAPACITY);
              };
          ClusterFacts after = carriedOut(standing, planned(standing, request));
          Plan again = planned(after, request);
          if (kind == 0) {
            // The server took its share of all volumes together. Planning again from there moves
            // at most one more partition.
            assertThat(again.bytes()).isLessThanOrEqualTo(again.leastBytes());
          } else {
            assertThat(again.moves()).as("seed %d", seed).isEmpty();
          }
        });
  }

  @Test
  @Tag("S12")
  void aPlanThatCannotFitIsRefusedWithTheNumbers() {
    List<ServerFacts> servers = servers(2, 10 * GIB);
    ClusterFacts standing =
        new ClusterFacts(
            servers,
            List.of(
                volume(
                    "db",
                    List.of(
                        single(servers.get(0).id(), 20 * GIB, 0),
                        single(servers.get(1).id(), GIB, 0)))));
    PlanResult planning = PlanMaker.plan(standing, PlanRequest.removing(servers.get(0).id()), 0);
    assertThat(planning)
        .isInstanceOfSatisfying(
            PlanResult.Refused.class,
            refused ->
                assertThat(refused.reason())
                    .contains("doesn't fit", "20GiB", "s1 has room for", "'db'"));
  }

  @Test
  @Tag("S12")
  void theLastServerCannotBeRemoved() {
    ClusterFacts standing =
        new ClusterFacts(
            servers(1, GIB), List.of(volume("v", List.of(single(new ServerId("s0"), 0, 0)))));
    assertThat(PlanMaker.plan(standing, PlanRequest.removing(new ServerId("s0")), 0))
        .isInstanceOf(PlanResult.Refused.class);
  }

  @Test
  @Tag("S12")
  void aDeadServersPartitionsCannotBeMovedAndTheRefusalSaysSo() {
    ClusterFacts standing =
        new ClusterFacts(
            servers(2, GIB), List.of(volume("v", List.of(single(new ServerId("dead"), 0, 0)))));
    assertThat(PlanMaker.plan(standing, PlanRequest.removing(new ServerId("dead")), 0))
        .isInstanceOfSatisfying(
            PlanResult.Refused.class,
            refused -> assertThat(refused.reason()).contains("'dead' is not alive"));
  }

  @Test
  @Tag("S12")
  void onlyTheVolumesThatWereNamedMove() {
    List<ServerFacts> servers = servers(2, 100 * GIB);
    List<PartitionFacts> all =
        List.of(single(servers.get(0).id(), GIB, 0), single(servers.get(0).id(), GIB, 0));
    ClusterFacts standing = new ClusterFacts(servers, List.of(volume("a", all), volume("b", all)));
    Plan plan =
        planned(
            standing,
            new PlanRequest(
                Set.of(servers.get(1).id()),
                Set.of(),
                Rebalance.NONE,
                Set.of(new VolumeName("b"))));
    assertThat(plan.moves()).hasSize(1);
    assertThat(plan.moves().get(0).volume()).isEqualTo(new VolumeName("b"));
  }

  @Test
  @Tag("S12")
  @Tag("S3")
  void aHotPartitionChangesPlacesWithAColdOne() {
    ServerId hot = new ServerId("s0");
    ServerId cold = new ServerId("s1");
    List<ServerFacts> servers =
        List.of(
            new ServerFacts(hot, 1, 100 * GIB, 50 * GIB, 0.9, false, "", Map.of()),
            new ServerFacts(cold, 1, 100 * GIB, 50 * GIB, 0.1, false, "", Map.of()));
    ClusterFacts standing =
        new ClusterFacts(
            servers,
            List.of(
                volume(
                    "v",
                    List.of(
                        single(hot, GIB, 5000),
                        single(hot, GIB, 4000),
                        single(cold, GIB, 1000),
                        single(cold, GIB, 0)))));
    Plan plan = planned(standing, rebalancing(Rebalance.LOAD));
    assertThat(plan.moves()).isNotEmpty();
    assertThat(plan.effects().get(0).pressureAfter()).isBetween(0.4, 0.6);
    assertThat(plan.effects().get(1).pressureAfter()).isBetween(0.4, 0.6);
  }

  @Test
  @Tag("S12")
  @Tag("S3")
  void aMoveWhoseCopyingCostsMoreThanItGainsIsNotPlanned() {
    ServerId hot = new ServerId("s0");
    ServerId cold = new ServerId("s1");
    ClusterFacts standing =
        new ClusterFacts(
            List.of(
                new ServerFacts(hot, 1, 1000 * GIB, 1000 * GIB, 0.5, false, "", Map.of()),
                new ServerFacts(cold, 1, 1000 * GIB, 1000 * GIB, 0.3, false, "", Map.of())),
            List.of(
                volume(
                    "v",
                    List.of(
                        single(hot, 500 * GIB, 100),
                        single(hot, 500 * GIB, 900),
                        single(cold, GIB, 0)))));
    PlanRequest request = rebalancing(Rebalance.LOAD);
    PlanResult slow = PlanMaker.plan(standing, request, 1e6);
    assertThat(((PlanResult.Planned) slow).plan().moves()).isEmpty();
    PlanResult fast = PlanMaker.plan(standing, request, 1e12);
    assertThat(((PlanResult.Planned) fast).plan().moves()).isNotEmpty();
  }

  @Test
  @Tag("S12")
  @Tag("S3")
  void nothingMovesWhileNoServerIsUnderPressure() {
    ClusterFacts standing =
        new ClusterFacts(
            List.of(
                new ServerFacts(
                    new ServerId("s0"), 1, 100 * GIB, 50 * GIB, 0.2, false, "", Map.of()),
                new ServerFacts(
                    new ServerId("s1"), 1, 100 * GIB, 50 * GIB, 0, false, "", Map.of())),
            List.of(volume("v", List.of(single(new ServerId("s0"), 0, 100)))));
    assertThat(planned(standing, rebalancing(Rebalance.LOAD)).moves()).isEmpty();
  }

  @Test
  @Tag("S12")
  void nothingMovesToAServerThatIsBeingEmptied() {
    List<ServerFacts> servers = servers(2, 100 * GIB);
    servers.add(new ServerFacts(NEW, 1, 1000 * GIB, 1000 * GIB, 0, true, "", Map.of()));
    List<PartitionFacts> partitions = new ArrayList<>();
    for (int p = 0; p < 8; p++) {
      partitions.add(single(servers.get(p % 2).id(), GIB, 100));
    }
    ClusterFacts standing = new ClusterFacts(servers, List.of(volume("v", partitions)));

    assertThat(PlanMaker.plan(standing, PlanRequest.adding(NEW), 0))
        .isInstanceOfSatisfying(
            PlanResult.Refused.class,
            refused -> assertThat(refused.reason()).contains("sandrift server undrain new"));
    assertThat(planned(standing, PlanRequest.removing(servers.get(0).id())).moves())
        .hasSize(4)
        .allMatch(move -> move.to().equals(servers.get(1).id()));
    assertThat(planned(standing, rebalancing(Rebalance.CAPACITY)).moves())
        .noneMatch(move -> move.to().equals(NEW));
  }

  @Test
  @Tag("S12")
  void undoTakesEveryMoveBackInTheOppositeOrder() {
    ClusterFacts standing = random(7, 1000 * GIB);
    ServerId first = standing.servers().get(0).id();
    Plan plan = planned(standing, PlanRequest.removing(first));
    ClusterFacts after = carriedOut(standing, plan);
    assertThat(carriedOut(after, plan.reversed())).isEqualTo(standing);
  }

  @Test
  @Tag("S12")
  void aPlanIsTheSameAfterItWasWrittenAndRead() {
    Draws.each(
        50,
        draw -> {
          long seed = draw.seed();
          Plan plan = planned(random(seed, 1000 * GIB), rebalancing(Rebalance.CAPACITY));
          assertThat(PlanTrees.decode(PlanJson.encode(plan))).isEqualTo(plan);
        });
  }

  @Test
  @Tag("S12")
  void aPlanOfANewerFormatIsRefusedWithAdvice() {
    ObjectNode newer = JsonNodeFactory.instance.objectNode().put("format", 2);
    assertThatThrownBy(() -> PlanTrees.decode(newer))
        .hasMessageContaining("format 2")
        .hasMessageContaining("newer one");
  }

  @Test
  @Tag("S12")
  void theTimeIsTheBytesOverTheRate() {
    Move move =
        new Move(
            new VolumeName("v"), id("v"), 0, new ServerId("a"), new ServerId("b"), 100_000_000);
    Plan plan = new Plan("x", List.of(move), 100_000_000, List.of());
    assertThat(plan.duration(50e6)).contains(Duration.ofSeconds(2));
    assertThat(plan.duration(0)).isEmpty();
  }

  // ---- Standings.

  private static Plan planned(ClusterFacts standing, PlanRequest request) {
    PlanResult planning = PlanMaker.plan(standing, request, 100e6);
    assertThat(planning).isInstanceOf(PlanResult.Planned.class);
    return ((PlanResult.Planned) planning).plan();
  }

  private static long partitionsOf(ClusterFacts standing, ServerId server) {
    return standing.volumes().stream()
        .flatMap(volume -> volume.partitions().stream())
        .filter(partition -> partition.owner().equals(server))
        .count();
  }

  private static ClusterFacts carriedOut(ClusterFacts standing, Plan plan) {
    List<VolumeFacts> volumes = new ArrayList<>();
    for (VolumeFacts volume : standing.volumes()) {
      List<PartitionFacts> partitions = new ArrayList<>(volume.partitions());
      for (Move move : plan.moves()) {
        if (move.volumeId().equals(volume.id())) {
          PartitionFacts old = partitions.get(move.partition());
          assertThat(old.owner()).isEqualTo(move.from());
          partitions.set(
              move.partition(), single(move.to(), old.usedBytes(), old.operationsPerSecond()));
        }
      }
      volumes.add(new VolumeFacts(volume.name(), volume.id(), partitions, "", Set.of(), 0));
    }
    return new ClusterFacts(standing.servers(), volumes);
  }

  private static List<ServerFacts> servers(int count, long freeBytes) {
    List<ServerFacts> servers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      servers.add(
          new ServerFacts(new ServerId("s" + i), 1, freeBytes, freeBytes, 0, false, "", Map.of()));
    }
    return servers;
  }

  /** Some servers of different weights, and volumes placed over them; some sparse, some small. */
  private static ClusterFacts random(long seed, long freeBytes) {
    Random random = new Random(seed);
    List<ServerFacts> servers = new ArrayList<>();
    Map<ServerId, Double> weights = new HashMap<>();
    int count = 1 + random.nextInt(12);
    for (int i = 0; i < count; i++) {
      ServerId id = new ServerId("s" + i);
      double weight = 0.5 + random.nextDouble() * 2;
      // Place by weights that differ from the servers' current weights, so that the plan has
      // something to do.
      weights.put(id, 0.5 + random.nextDouble() * 2);
      servers.add(
          new ServerFacts(
              id,
              weight,
              freeBytes * 2,
              (long) (freeBytes * (0.1 + 0.9 * random.nextDouble())),
              random.nextDouble(),
              false,
              "",
              Map.of()));
    }
    RendezvousPlacement placement = new RendezvousPlacement(weights);
    List<VolumeFacts> volumes = new ArrayList<>();
    int volumeCount = 1 + random.nextInt(6);
    for (int v = 0; v < volumeCount; v++) {
      VolumeId id = id("v" + v);
      List<PartitionFacts> partitions = new ArrayList<>();
      int size = 1 + random.nextInt(64);
      List<ServerId> placed = placement.place(id, size);
      boolean even = random.nextBoolean();
      for (ServerId server : placed) {
        partitions.add(
            single(
                server,
                even ? GIB / 4 : (long) (GIB * random.nextDouble() * random.nextInt(2)),
                random.nextInt(3) * 100.0 * random.nextInt(10)));
      }
      volumes.add(new VolumeFacts(new VolumeName("v" + v), id, partitions, "", Set.of(), 0));
    }
    return new ClusterFacts(servers, volumes);
  }

  private static VolumeFacts volume(String name, List<PartitionFacts> partitions) {
    return new VolumeFacts(new VolumeName(name), id(name), partitions, "", Set.of(), 0);
  }

  private static VolumeId id(String name) {
    return new VolumeId(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  /** A partition with a single copy. */
  static PartitionFacts single(ServerId owner, long usedBytes, double operationsPerSecond) {
    return new PartitionFacts(owner, usedBytes, operationsPerSecond, List.of(owner), List.of());
  }

  static PlanRequest rebalancing(Rebalance rebalance) {
    return new PlanRequest(Set.of(), Set.of(), rebalance, Set.of());
  }
}
