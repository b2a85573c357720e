package io.sandrift.volume.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers a and b are in one zone, and c in another. Each has room for 1000 bytes. */
@Tag("D3")
class ServerRankingTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final CopySize COPY = new CopySize(10, 10);

  private long promisedAtC;
  private long promisedInAll;

  @ParameterizedTest
  @CsvSource({"0,840,c", "0,841,b", "841,880,c", "880,891,b", "891,970,c", "970,971,b"})
  void aZoneIsKeptUnlessTheOtherServerHasClearlyMoreRoom(long atB, long atC, String best) {
    assertThat(best(ranking(atB, atC))).isEqualTo(best);
  }

  @ParameterizedTest
  @CsvSource({"890,1000,c", "891,1000,b", "1990,3000,c", "1991,3000,b"})
  void aZoneIsPromisedAtMostTwiceItsShareOfWhatDoesNotFit(long atC, long inAll, String best) {
    promisedAtC = atC;
    promisedInAll = inAll;
    assertThat(best(ranking(0, 0))).isEqualTo(best);
  }

  @Test
  void copiesOnTheirWayCount() {
    ServerRanking ranking = ranking(0, 840);
    ranking.add(C, COPY);
    assertThat(best(ranking)).isEqualTo("b");
  }

  @ParameterizedTest
  @CsvSource({"0,890,false", "0,901,true", "841,901,false"})
  void onlyANearlyFullServerGivesItsZoneUpAndOnlyToARoomyOne(long atB, long atC, boolean moves) {
    assertThat(ranking(atB, atC).allowsMove(C, B, COPY, List.of(A), false)).isEqualTo(moves);
  }

  @Test
  void theClassGoesBeforeRoomToGrow() {
    assertThat(
            ranking(0, 880).rank(List.of(B, C), COPY, List.of(), Comparator.comparing(B::equals)))
        .containsExactly(C, B);
  }

  @ParameterizedTest
  @CsvSource({"1000,1,1", "1090,1,1", "3000,1,3", "3000,2,2"})
  void sharesFollowTheSpaceUnlessAWeightIsSet(long capacity, double weight, double ratio) {
    ClusterSpace space =
        new ClusterSpace(Map.of(A, server(1000, 0, 0), B, server(capacity, 0, 0)), 0);
    Map<ServerId, Double> shares = space.shares(Map.of(A, 1.0, B, weight));
    assertThat(shares.get(B) / shares.get(A)).isEqualTo(ratio);
  }

  @ParameterizedTest
  @CsvSource({"0,900,1350,900", "600,300,450,0", "630,270,405,-45"})
  void threeEqualServersAreSafeUpToSixTenths(long used, long inZones, long anyZone, long safe) {
    ClusterSpace.Server each = server(1000, used, 0);
    ClusterSpace space = new ClusterSpace(Map.of(A, each, B, each, C, each), 0);
    assertThat(Headroom.of(2, space, ServerRankingTest::zoneOf, Map.of(2, 3 * used / 2)))
        .isEqualTo(new Headroom(2, inZones, anyZone, OptionalLong.of(safe)));
  }

  @Test
  void spaceThatNoSecondCopyCanMatchDoesNotCount() {
    ClusterSpace space = new ClusterSpace(Map.of(A, server(9000, 0, 0), C, server(1000, 0, 0)), 0);
    assertThat(Headroom.of(2, space, ServerRankingTest::zoneOf, Map.of()))
        .isEqualTo(new Headroom(2, 900, 900, OptionalLong.empty()));
  }

  private static String best(ServerRanking ranking) {
    return ranking.rank(List.of(B, C), COPY, List.of(A)).get(0).value();
  }

  private ServerRanking ranking(long atB, long atC) {
    return new ServerRanking(
        new ClusterSpace(
            Map.of(
                A, server(1000, 0, 0), B, server(1000, atB, 0), C, server(1000, atC, promisedAtC)),
            promisedInAll),
        ServerRankingTest::zoneOf);
  }

  private static ClusterSpace.Server server(long capacity, long used, long promised) {
    return new ClusterSpace.Server(new Fullness(capacity, used), promised);
  }

  private static String zoneOf(ServerId server) {
    return server.equals(C) ? "new" : "old";
  }
}
