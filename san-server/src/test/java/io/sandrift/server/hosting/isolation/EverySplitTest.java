package io.sandrift.server.hosting.isolation;

import static io.sandrift.server.hosting.isolation.SplitCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cuts links between servers and a witness. If servers that hear each other have ZooKeeper and a
 * volume's data, the volume is served, and no server keeps a host that it can't serve.
 */
@Tag("D6")
class EverySplitTest {
  private static final long SETTLED = 22_000;

  @Test
  @Tag("long")
  void everySetOfCutLinksAmongUpToFourServers() {
    Seeds.each(
        1,
        seed -> {
          Random random = new Random(seed);
          for (String servers : List.of("ab", "abc", "abcd")) {
            List<String> links = links(servers);
            for (int cuts = 0; cuts < 1 << links.size(); cuts++) {
              check(servers, chosen(links, cuts), random);
            }
          }
        });
  }

  @Test
  void anyCutLinksAmongUpToEightServers() {
    Seeds.each(
        30,
        seed -> {
          Random random = new Random(seed);
          String servers = "abcdefgh".substring(0, 5 + random.nextInt(4));
          int oneIn = 3 + random.nextInt(8);
          check(
              servers,
              links(servers).stream().filter(link -> random.nextInt(oneIn) == 0).toList(),
              random);
        });
  }

  @Test
  void groupsOfUpToTwelveServers() {
    Seeds.each(
        20,
        seed -> {
          Random random = new Random(seed);
          String servers = "abcdefghijkl".substring(0, 5 + random.nextInt(8));
          int[] groups = random.ints(128, 0, 2 + random.nextInt(2)).toArray();
          List<String> cuts = new ArrayList<>(links(servers));
          cuts.removeIf(
              link ->
                  link.endsWith("w")
                      ? groups[link.charAt(0)] != groups['w'] || (seed & 1) == 0
                      : groups[link.charAt(0)] == groups[link.charAt(1)]);
          check(servers, cuts, random);
        });
  }

  private static void check(String servers, List<String> cuts, Random random) {
    SplitCluster cluster = new SplitCluster(servers, random.nextLong());
    List<ServerId> machines = ids(servers + "w");
    cluster.leader = random.nextBoolean() ? null : machines.get(random.nextInt(machines.size()));
    cluster.preferred = Set.copyOf(ids(servers.substring(random.nextInt(servers.length() + 1))));
    for (int volume = 0; volume < 3; volume++) {
      cluster.addVolume(someSets(servers, random));
    }
    Map<VolumeId, List<PartitionState>> before = Map.copyOf(cluster.volumes);
    List<String> sets = cluster.volumes.keySet().stream().map(cluster::sets).toList();
    cluster.run(1000);

    cuts.forEach(link -> cluster.cut(link.substring(0, 1), link.substring(1)));
    cluster.run(SETTLED);

    for (VolumeId volume : cluster.volumes.keySet()) {
      // With cut links of different servers, a side can take a copy from a group of which it has
      // yet to learn that only that group has ZooKeeper.
      boolean mayHaveLost =
          !isSimple(cluster, servers, cuts)
              && cuts.stream().anyMatch(link -> link.endsWith("w") || cluster.leader != null);
      if (hasASide(cluster, servers, (mayHaveLost ? cluster.volumes : before).get(volume))) {
        String story =
            "cuts %s, leader %s, %s: of %s, one has become %s"
                .formatted(cuts, cluster.leader, cluster.sides, sets, cluster.sets(volume));
        assertThat(cluster.serving(volume)).as(story).isNotEmpty();
        assertThat(cluster.servers.values())
            .filteredOn(
                each -> !cluster.works(each, volume) && !each.standing.givenUp().contains(volume))
            .extracting(each -> each.id)
            .as("hosts hang; " + story)
            .isEmpty();
      }
    }

    if (cuts.size() % 4 == 0) {
      cluster.repair();
      cluster.run(8000);
      assertThat(cluster.sides).isEqualTo(SplitVerdict.ONE);
      assertThat(cluster.aside()).isEmpty();
    }
  }

  /** Whether all cut links are one server's, or the servers fall into separate groups. */
  private static boolean isSimple(SplitCluster cluster, String servers, List<String> cuts) {
    List<String> between = cuts.stream().filter(link -> !link.endsWith("w")).toList();
    List<ServerId> all = ids(servers);
    return servers
            .chars()
            .anyMatch(one -> between.stream().allMatch(link -> link.indexOf(one) >= 0))
        || all.stream()
            .allMatch(
                one ->
                    cluster.isSide(
                        all.stream().filter(each -> cluster.isLinked(one, each)).toList()));
  }

  private static boolean hasASide(
      SplitCluster cluster, String servers, List<PartitionState> volume) {
    return IntStream.range(1, 1 << servers.length())
        .mapToObj(members -> chosen(ids(servers), members))
        .anyMatch(
            side ->
                SplitVerdict.coversAllPartitions(volume, side::contains)
                    && side.stream().allMatch(each -> cluster.servers.get(each).reachesZooKeeper())
                    && cluster.isSide(side));
  }

  /** Up to four partitions, mostly with two copies in sync. */
  private static String someSets(String servers, Random random) {
    List<String> letters = new ArrayList<>(List.of(servers.split("")));
    List<String> sets = new ArrayList<>();
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      Collections.shuffle(letters, random);
      int copies = Math.min(letters.size(), List.of(1, 2, 2, 2, 2, 3).get(random.nextInt(6)));
      sets.add(String.join("", letters.subList(0, copies)));
    }
    return String.join(" ", sets);
  }

  private static List<String> links(String servers) {
    String machines = servers + "w";
    List<String> links = new ArrayList<>();
    for (int one = 0; one < machines.length(); one++) {
      for (int other = one + 1; other < machines.length(); other++) {
        links.add("" + machines.charAt(one) + machines.charAt(other));
      }
    }
    return links;
  }

  private static <T> List<T> chosen(List<T> all, int bits) {
    return IntStream.range(0, all.size())
        .filter(i -> (bits >> i & 1) != 0)
        .mapToObj(all::get)
        .toList();
  }
}
