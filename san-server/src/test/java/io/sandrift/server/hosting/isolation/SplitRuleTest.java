package io.sandrift.server.hosting.isolation;

import static io.sandrift.server.hosting.isolation.SplitCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks which side of a network split keeps serving, and when. {@link EverySplitTest} checks that
 * somebody does.
 */
@Tag("S12")
@Tag("D6")
class SplitRuleTest {
  private static final String ACROSS_ROOMS = "ac ad bc bd";
  private static final String STRIPED = "ab bc ca";

  /** A secondary takes over after this time. */
  private static final long TAKEOVER = 1500;

  private SplitCluster cluster;
  private VolumeId volume;

  private void start(String servers, String sets) {
    cluster = new SplitCluster(servers, 1);
    volume = cluster.addVolume(sets);
    cluster.run(1000);
  }

  @ParameterizedTest
  @CsvSource({"ab, a", "ab, c", "ab, w", "cd, a", "cd, c", "cd, w"})
  void thePreferredRoomContinuesWhoeverLeadsZooKeeper(String preferred, String leader) {
    start("abcd", ACROSS_ROOMS);
    cluster.preferred = Set.copyOf(ids(preferred));
    cluster.leader = new ServerId(leader);

    cluster.cut("ab", "cd");
    cluster.run(6500);

    assertThat(String.join("", cluster.serving(volume))).isEqualTo(preferred);
  }

  @Test
  void theRoomWithTheDataContinuesBeforeThePreferredOne() {
    start("abcd", "ac d bc bd");
    cluster.preferred = Set.copyOf(ids("ab"));

    cluster.cut("ab", "cd");
    cluster.run(4000);

    assertThat(cluster.aside()).containsExactly("a", "b");
  }

  @Test
  void aServerThatLacksZooKeeperForAMomentKeepsItsHalfOfATakeover() {
    start("abcd", ACROSS_ROOMS);
    cluster.cut("ab", "cd");
    cluster.sides = SplitVerdict.ONE.with(new ServerId("c"), 1).with(new ServerId("d"), 1);
    cluster.volumes.put(volume, cluster.volumes.remove(cluster.addVolume("ac ad b b")));
    cluster.server("a").searchesUntil = cluster.now + 4000;

    cluster.run(8000);

    assertThat(cluster.sets(volume)).isEqualTo("a a b b");
  }

  @Test
  void twoOfTheLinksBetweenTheRoomsCostOneRoom() {
    start("abcd", ACROSS_ROOMS);
    cluster.preferred = Set.copyOf(ids("cd"));

    cluster.cut("a", "c");
    cluster.cut("b", "d");
    cluster.run(4000);

    assertThat(cluster.serving(volume)).containsExactly("c", "d");
  }

  @Test
  void theOtherRoomKeepsAVolumeThatOnlyItHasWhole() {
    start("abcd", ACROSS_ROOMS);
    VolumeId east = cluster.addVolume("ac ab");
    VolumeId west = cluster.addVolume("ac cd");

    cluster.cut("ab", "cd");
    cluster.run(4000);

    assertThat(cluster.serving(east)).containsExactly("a", "b");
    assertThat(cluster.serving(west)).containsExactly("c", "d");
    assertThat(cluster.sets(west)).isEqualTo("c cd");
  }

  @Test
  void theOtherRoomContinuesWhenThePreferredOneIsLost() {
    start("abcd", ACROSS_ROOMS);

    cluster.stop("ab", false);
    cluster.run(9500);

    assertThat(cluster.serving(volume)).containsExactly("c", "d");
  }

  @ParameterizedTest
  @CsvSource({
    "ab, ab, a",
    "ab, ab, b",
    "abc, ab bc ca, a",
    "abc, ab ac, a",
    "abcd, ac ad bc bd, a"
  })
  void theLossOfOneServerCostsNoTimeEvenIfItIsThePreferredZone(
      String servers, String sets, String lost) {
    start(servers, sets);
    cluster.preferred = Set.copyOf(ids(lost));

    cluster.stop(lost, false);
    cluster.run(TAKEOVER + SplitRule.TICK);

    assertThat(cluster.sets(volume)).doesNotContain(lost);
    assertThat(cluster.aside()).isEmpty();
  }

  @Test
  void nobodyWaitsLongForServersWhosePortsAreClosed() {
    start("abc", "abc");

    cluster.stop("ab", true);
    cluster.run(TAKEOVER + SplitRule.TICK);

    assertThat(cluster.sets(volume)).isEqualTo("c");
  }

  @Test
  void hostsWaitForADeadServerThatHasTheOnlyCopy() {
    start("abc", "a");

    cluster.stop("a", false);
    cluster.run(8000);

    assertThat(cluster.server("b").standing).isEqualTo(SplitRule.SplitStatus.WHOLE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBadNetworkCardCostsOneServer(boolean failsBothWays) {
    start("abcde", "ab bc cd de ea");

    cluster.block("bc", "a");
    cluster.block(failsBothWays ? "a" : "", "bc");
    cluster.run(4000);

    assertThat(cluster.aside()).containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource({"false, b", "true, a"})
  void ofAPairTheFirstContinuesUnlessItsPortIsNarrow(boolean isNarrow, String aside) {
    start("ab", "ab ba");
    cluster.server("a").hasNarrowPort = isNarrow;

    cluster.cut("a", "b");
    cluster.run(4000);

    assertThat(cluster.aside()).containsExactly(aside);
  }

  @Test
  void aServerThatStallsAgainAndAgainMakesNobodyStepAside() {
    start("abc", STRIPED);

    for (int stall = 0; stall < 10; stall++) {
      cluster.stop("a", false);
      cluster.run(3000);
      cluster.repair();
      for (int round = 0; round < 3; round++) {
        cluster.run(400);
        assertThat(cluster.aside()).isEmpty();
      }
    }
  }

  @Test
  void serversThatLoseZooKeeperTogetherLetTheirHostsGo() {
    start("abcd", ACROSS_ROOMS);

    cluster.cut("abw", "cd");
    cluster.run(12_500);

    assertThat(cluster.server("c").standing.givenUp()).containsExactly(volume);
    assertThat(cluster.aside()).containsExactly("c", "d");
  }

  @Test
  void whileZooKeeperIsDownForAllADeadServerCostsNoSession() {
    start("abc", STRIPED);

    cluster.cut("abc", "w");
    cluster.stop("a", false);
    cluster.run(30_000);

    assertThat(cluster.server("b").standing.givenUp()).isEmpty();
    assertThat(cluster.aside()).isEmpty();
  }

  @Test
  void aServerThatFindsZooKeeperLastAfterAnOutageKeepsItsHosts() {
    start("abc", STRIPED);
    cluster.cut("abc", "w");
    cluster.stop("a", false);
    cluster.run(12_000);

    cluster.repair();
    cluster.stop("a", false);
    cluster.server("b").searchesUntil = cluster.now + 4000;
    cluster.run(3900);

    assertThat(cluster.server("b").standing.givenUp()).isEmpty();
  }

  @Test
  void aSideThatContinuesWithoutAnyDataStandsAside() {
    start("abc", STRIPED);
    cluster.cut("a", "bc");
    cluster.sides = SplitVerdict.ONE.with(new ServerId("b"), 1).with(new ServerId("c"), 1);

    cluster.run(4000);

    assertThat(cluster.aside()).containsExactly("a");
  }

  @Test
  void serversOfTwoSidesServeWhatOnlyTheyHaveWhole() {
    start("abcd", "ab");
    VolumeId across = cluster.addVolume("ac b c bd");
    cluster.cut("a", "c");
    cluster.cut("b", "d");

    cluster.run(12_000);

    assertThat(cluster.sets(across)).isEqualTo("c b c b");
    assertThat(cluster.serving(across)).containsExactly("b", "c");
  }

  @Test
  void aServerWithoutZooKeeperGivesWayToThoseWithIt() {
    start("abc", "abc");
    cluster.cut("ab", "w");

    cluster.run(20_000);

    assertThat(cluster.server("a").rule.betterPrimaries()).containsExactly(new ServerId("c"));
  }

  @Test
  void sidesAreReadAsTheyWereStored() throws IOException {
    SplitVerdict sides =
        SplitVerdict.ONE
            .with(new ServerId("b"), 2)
            .withRunning(new ServerId("b"), Set.of(new ServerId("a")));

    assertThat(Json.readStored(Json.stored(1, sides), 1, SplitVerdict.class)).isEqualTo(sides);
  }

  @Test
  void aLargeClusterSplitsWithFewPings() {
    start("abcdefghijklmnopqrstuvxyz01234", "aq br cs p4");
    cluster.preferred = Set.copyOf(ids("qrstuvxyz01234"));

    cluster.cut("abcdefghijklmnop", "qrstuvxyz01234");
    cluster.run(10_000);

    assertThat(cluster.sets(volume)).isEqualTo("q r s 4");
    assertThat(cluster.servers.values())
        .allMatch(each -> each.mostPings <= PeerLinkStates.MAX_PINGS);
  }
}
