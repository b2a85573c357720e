package io.sandrift.volume.placement;

import static io.sandrift.volume.placement.ModelPartition.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.sandrift.load.Draws;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the policy under losses, returns, drains, plans and changed replica counts, in an order
 * chosen by the seed.
 */
@Tag("S12")
class ReplicaPolicyPropertiesTest {

  @Test
  void nothingIsDroppedUnlessAllWantedReplicasAreInSync() {
    Draws.each(
        300,
        draw -> {
          long seed = draw.seed();
          Random random = new Random(seed);
          ModelPartition partition = anyPartition(random);
          for (int i = 0; i < 60; i++) {
            disturb(partition, random);
            List<ServerId> before = partition.entry.replicas();
            partition.step();
            if (!partition.entry.replicas().containsAll(before)) {
              assertThat(partition.entry.inSync())
                  .hasSize(partition.wanted)
                  .noneMatch(partition.away::contains);
            }
          }
        });
  }

  @Test
  void placementSettlesInAsManyZonesAsPossibleOnceAllServersAreBack() {
    Draws.each(
        300,
        draw -> {
          long seed = draw.seed();
          Random random = new Random(seed);
          ModelPartition partition = anyPartition(random);
          for (int i = 0; i < 60; i++) {
            disturb(partition, random);
            partition.step();
          }
          partition.settle();
          Stream.of(partition.away, partition.draining, partition.removed, partition.overdue)
              .forEach(Set::clear);
          partition.moves = List.of();
          partition.settle();

          PartitionState entry = partition.entry;
          assertThat(entry.replicas())
              .hasSize(Math.min(partition.wanted, partition.sites.size()))
              .hasSameElementsAs(entry.inSync())
              .startsWith(entry.primary());
          assertThat(zones(partition, entry.replicas()))
              .isEqualTo(Math.min(partition.wanted, zones(partition, partition.sites.keySet())));
        });
  }

  @Test
  void primariesThatChooseAtTheSameTimeKeepNearTheShares() {
    Draws.each(
        5,
        draw -> {
          long seed = draw.seed();
          Map<ServerId, Double> weights = new HashMap<>();
          Map<ServerId, PlacementTopology.Site> sites = new HashMap<>();
          IntStream.range(0, 6).forEach(i -> weights.put(id('a' + i), 1.0 + i % 2));
          weights.forEach(
              (server, weight) -> sites.put(server, new PlacementTopology.Site("", weight)));
          PlacementTopology servers = new PlacementTopology(sites, Set.of(), Set.of(), Set.of());
          VolumeId volume = new VolumeId(new UUID(seed, 0));
          List<ServerId> copies =
              new ArrayList<>(new RendezvousPlacement(weights).place(volume, 2700));
          PartitionMap map =
              new PartitionMap(
                  volume, 0, copies.stream().map(List::of).map(PartitionState::first).toList());
          ReplicaShares shares = new ReplicaShares(map, 2, servers, ClusterSpace.UNKNOWN);
          for (int p = 0; p < map.size(); p++) {
            PartitionPlacementState situation =
                new PartitionPlacementState(p, map.entry(p), 2, Set.of(), true, List.of());
            copies.add(
                ((PlacementStep.Build)
                        ReplicaPolicy.next(
                            situation, servers, shares, servers.ranking(ClusterSpace.UNKNOWN)))
                    .candidates()
                    .get(0));
          }
          weights.forEach(
              (server, weight) ->
                  assertThat((double) Collections.frequency(copies, server))
                      .isCloseTo(600 * weight, withinPercentage(20)));
        });
  }

  private static long zones(ModelPartition partition, Collection<ServerId> servers) {
    return servers.stream().map(server -> partition.sites.get(server).zone()).distinct().count();
  }

  private static ModelPartition anyPartition(Random random) {
    String zones =
        random
            .ints(2 + random.nextInt(8), 0, 1 + random.nextInt(4))
            .mapToObj(Integer::toString)
            .collect(Collectors.joining());
    return new ModelPartition(zones, 1 + random.nextInt(3), "a", "a");
  }

  private static void disturb(ModelPartition partition, Random random) {
    ServerId any = id('a' + random.nextInt(partition.sites.size()));
    PartitionState entry = partition.entry;
    ServerId holder = entry.replicas().get(random.nextInt(entry.replicas().size()));
    switch (random.nextInt(14)) {
      case 0 -> partition.wanted = 1 + random.nextInt(3);
      case 1 -> {
        if (!holder.equals(entry.primary())) {
          partition.away.add(holder);
        }
      }
      case 2 -> partition.entry = entry.without(partition.away);
      case 3 -> {
        PartitionState living = entry.without(partition.away);
        if (living.inSync().size() > 1) {
          partition.entry = living.without(Set.of(holder));
        }
      }
      case 4 -> partition.overdue.add(holder);
      case 5 -> {
        partition.draining.add(any);
        if (random.nextBoolean()) {
          partition.removed.add(any);
        }
      }
      case 6, 7 ->
          Stream.of(partition.away, partition.draining, partition.removed, partition.overdue)
              .forEach(set -> set.remove(any));
      case 8 -> {
        if (!any.equals(holder)) {
          partition.plan(holder, any);
        }
      }
      case 9 -> partition.moves = List.of();
      default -> partition.join();
    }
  }
}
