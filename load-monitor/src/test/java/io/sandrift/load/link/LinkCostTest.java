package io.sandrift.load.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sandrift.load.Draws;
import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S10")
class LinkCostTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final DataSpread AT_A = spread("ab ac");

  @ParameterizedTest
  @CsvSource({
    "ab ac, 1, 0, 1", "ba ca, 1, 0, 1", "bc cb, 1, 0, 2",
    "ab ac, 0, 1, 2", "ba ca, 0, 1, 3", "abc acb, 0, 1, 3"
  })
  void bytesCrossTheNetworkOnceForEachHop(
      String partitions, double read, double written, double crossings) {
    LinkCost cost = LinkCost.of(traffic(read, written, spread(partitions)), A, false);

    double betweenServers = cost.peers().values().stream().mapToDouble(Traffic::sent).sum();
    assertThat(cost.hosts().busier() + betweenServers).isCloseTo(crossings, within(1e-9));
  }

  @Test
  void aHostOnTheServersMachineNeedsNoLinkToIt() {
    assertThat(LinkCost.of(traffic(1, 0, AT_A), A, true).on(A, true)).isEqualTo(Traffic.NONE);
  }

  @Test
  void aSeparateNetworkDoesNotCarryTheHosts() {
    assertThat(LinkCost.of(traffic(1, 1, AT_A), A, false).on(A, false))
        .isEqualTo(new Traffic(0, 1));
  }

  @ParameterizedTest
  @CsvSource({"NOTHING, 1", "PRIMARIES, 1", "COPIES, 0.5"})
  void onlyCopyingRelievesTheHomeOfAWriterThatHasLeft(Following following, double received) {
    LinkCost cost = LinkCost.settled(new SessionTraffic(0, 1, AT_A, following), B, false);

    assertThat(cost.on(A, true).received()).isCloseTo(received, within(1e-9));
  }

  @Test
  void aHandoverBringsTwoThirdsOfAStripedVolumeAlong() {
    assertThat(spread("ab ac ba bc ca cb").afterHandover(B).at(B).led())
        .isCloseTo(2.0 / 3, within(1e-9));
  }

  @Test
  void aShortenedSpreadKeepsTheSessionsServerAndTheLargestShares() {
    assertThat(spread("cd cd ca db").shortened(B, 3).shares().keySet())
        .extracting(ServerId::value)
        .containsExactlyInAnyOrder("b", "c", "d");
  }

  @Test
  void writesCostWhatTheirPathsThroughThePartitionsAddUpTo() {
    Draws.each(
        200,
        draw -> {
          int copies = draw.anInt(1, 3);
          List<List<ServerId>> partitions = new ArrayList<>();
          Map<ServerId, Traffic> hops = new HashMap<>();
          for (int count = draw.anInt(1, 16); count > 0; count--) {
            List<ServerId> left =
                new ArrayList<>(spread("abcde").shares().keySet().stream().sorted().toList());
            List<ServerId> servers = new ArrayList<>();
            while (servers.size() < copies) {
              servers.add(left.remove(draw.anInt(0, left.size() - 1)));
            }
            partitions.add(servers);
            hop(hops, A, servers.get(0));
            servers.forEach(secondary -> hop(hops, servers.get(0), secondary));
          }

          LinkCost cost =
              LinkCost.of(traffic(0, partitions.size(), DataSpread.of(partitions)), A, false);

          for (ServerId server : cost.servers()) {
            Traffic error = cost.on(server, false).minus(hops.getOrDefault(server, Traffic.NONE));
            assertThat(Math.abs(error.received()) + Math.abs(error.sent())).isLessThan(1e-9);
          }
        });
  }

  private static void hop(Map<ServerId, Traffic> sums, ServerId from, ServerId to) {
    if (!from.equals(to)) {
      sums.merge(from, new Traffic(0, 1), Traffic::plus);
      sums.merge(to, new Traffic(1, 0), Traffic::plus);
    }
  }

  private static SessionTraffic traffic(double read, double written, DataSpread data) {
    return new SessionTraffic(read, written, data, Following.NOTHING);
  }

  /** Each word is a partition, and each letter a server, the primary first. */
  private static DataSpread spread(String partitions) {
    return DataSpread.of(
        Arrays.stream(partitions.split(" "))
            .map(word -> word.chars().mapToObj(Character::toString).map(ServerId::new).toList())
            .toList());
  }
}
