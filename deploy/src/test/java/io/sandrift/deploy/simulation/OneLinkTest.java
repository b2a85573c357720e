package io.sandrift.deploy.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.policy.PolicySpec;
import io.sandrift.volume.catalog.Locality;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The real session policy and data planner, on servers whose hosts and peers share one link. There
 * are four hosts for each server, and they begin at a third of the servers.
 */
@Tag("S10")
class OneLinkTest {

  private static final long VOLUME_BYTES = 16 << 20;

  /** Over twice the time for which a moved session stays. */
  private static final Duration QUIET = Duration.ofMinutes(5);

  /** A scenario of the usual values, which a test changes. */
  private static final class Cluster {
    int servers = 3;
    int copies = 2;
    Locality locality = Locality.LOCAL;
    String reads = "1";
    String megabits = "80";
    boolean isSpeedKnown = true;
    double demand = Double.POSITIVE_INFINITY;

    Cluster() {}

    Cluster(int servers, Locality locality, String reads, boolean isSpeedKnown) {
      this.servers = servers;
      this.locality = locality;
      this.reads = reads;
      this.isSpeedKnown = isSpeedKnown;
    }

    LinkSimulation start() {
      return new LinkSimulation(
          new LinkScenario(
              1,
              servers,
              4 * servers,
              copies,
              locality,
              numbers(reads),
              VOLUME_BYTES,
              numbers(megabits),
              isSpeedKnown,
              2,
              demand,
              0.2,
              Duration.ofSeconds(1),
              0),
          "adaptive",
          new PolicySpec("adaptive", Map.of()));
    }

    private static List<Double> numbers(String text) {
      return Stream.of(text.split(" ", -1)).map(Double::valueOf).toList();
    }
  }

  private static void assertSettlesAt(double aim, Cluster cluster, Duration within) {
    LinkOutcome outcome = cluster.start().run(within.plus(QUIET));
    assertThat(outcome.after()).as("the share of the limit").isGreaterThanOrEqualTo(aim);
    assertThat(outcome.lastChangeSeconds()).as("the last move").isLessThan(within.toSeconds());
    assertThat(outcome.slowServers()).as("servers taken for slow").isZero();
  }

  /** On real links, crowded hosts got 79 of 240 Mbit/s when reading, and 80 of 120 when writing. */
  @ParameterizedTest
  @CsvSource({"1, 0.33", "0, 0.66"})
  void crowdedHostsGetWhatTheyGetOnRealLinks(String reads, double share) {
    LinkOutcome outcome =
        new Cluster(3, Locality.LOCAL, reads, true).start().run(Duration.ofSeconds(20));
    assertThat(outcome.before()).isBetween(share - 0.02, share + 0.02);
  }

  @ParameterizedTest
  @CsvSource({
    "LOCAL, 1, 0.9",
    "LOCAL, 0, 0.9",
    "LOCAL, 0.7, 0.9",
    "LOCAL, 1 0, 0.9",
    "AUTO, 1, 0.9",
    "AUTO, 0, 0.9",
    "AUTO, 1 0, 0.9",
    "STRIPED, 1, 0.7",
    "STRIPED, 0, 0.75",
    "STRIPED, 1 0, 0.7"
  })
  void threeServersSettleNearTheLimit(Locality locality, String reads, double aim) {
    assertSettlesAt(aim, new Cluster(3, locality, reads, true), Duration.ofMinutes(4));
  }

  @ParameterizedTest
  @CsvSource({
    "LOCAL, 1, 0.9",
    "LOCAL, 0, 0.9",
    "AUTO, 0, 0.9",
    "STRIPED, 1, 0.7",
    "STRIPED, 0, 0.75"
  })
  void linksOfUnknownSpeedGainAsMuch(Locality locality, String reads, double aim) {
    assertSettlesAt(aim, new Cluster(3, locality, reads, false), Duration.ofMinutes(4));
  }

  @ParameterizedTest
  @CsvSource({"80 160 80, 1", "80 160 80, 0", "40 80 160, 1"})
  void unequalLinksAreAllFilled(String megabits, String reads) {
    Cluster cluster = new Cluster();
    cluster.megabits = megabits;
    cluster.reads = reads;
    assertSettlesAt(0.9, cluster, Duration.ofMinutes(4));
  }

  /** Without a set speed, a link that carries a quarter of another's counts as slow. */
  @Test
  void sessionsLeaveASlowLinkAlthoughTheOthersAreFull() {
    Cluster cluster = new Cluster(3, Locality.AUTO, "1", false);
    cluster.megabits = "40 80 160";
    LinkSimulation simulation = cluster.start();
    simulation.run(QUIET);
    assertThat(simulation.hosts)
        .filteredOn(host -> host.server().equals(simulation.servers.get(0)))
        .hasSizeLessThanOrEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "0"})
  void withACopyOnEachServerTheGainComesWithinSecondsAndCopiesNothing(String reads) {
    Cluster cluster = new Cluster();
    cluster.copies = 3;
    cluster.reads = reads;
    LinkOutcome outcome = cluster.start().run(QUIET);
    assertThat(outcome.throughput().get(LinkSimulation.CROWDED_SECONDS + 20)).isGreaterThan(0.9);
    assertThat(outcome.lastChangeSeconds()).isLessThan(30);
    assertThat(outcome.copiedBytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, 0.7", "0, 0.75"})
  void stripedVolumesGainWithinSecondsAndCopyNothing(String reads, double aim) {
    LinkOutcome outcome = new Cluster(3, Locality.STRIPED, reads, true).start().run(QUIET);
    assertThat(outcome.throughput().get(LinkSimulation.CROWDED_SECONDS + 20)).isGreaterThan(aim);
    assertThat(outcome.copiedBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "0"})
  void onlyTheSessionsThatMustLeaveAreMoved(String reads) {
    assertThat(new Cluster(3, Locality.LOCAL, reads, true).start().run(QUIET).moves()).isEqualTo(8);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "0, true", "1, false", "0, false"})
  void hostsWithAFixedRateGetIt(String reads, boolean isSpeedKnown) {
    Cluster cluster = new Cluster(3, Locality.LOCAL, reads, isSpeedKnown);
    cluster.demand = 0.7;
    assertSettlesAt(0.68, cluster, Duration.ofMinutes(4));
  }

  @Test
  void thePlannerKnowsOfIdleSessions() {
    LinkSimulation cluster = new Cluster(3, Locality.AUTO, "1", true).start();
    cluster.hosts.forEach(host -> host.demand = 0);
    assertThat(cluster.run(Duration.ofSeconds(30)).handovers()).isPositive();
  }

  @Test
  void aHostDoesNotSeemIdleAfterItsDataHaveMoved() {
    LinkSimulation cluster = new Cluster().start();
    cluster.run(Duration.ofSeconds(1));
    SimulatedHost host = cluster.hosts.get(0);
    host.handOver(0, host.holders(0).get(1));
    assertThat(host.flow().rate).isPositive();
  }

  /** The planner copies each partition three times a day at most. */
  @Tag("long")
  @ParameterizedTest
  @CsvSource({"3, 20", "3, 600", "12, 120", "100, 20"})
  void aHostThatAlternatesBetweenServersCopiesABoundedAmount(int servers, int staySeconds) {
    LinkSimulation cluster = new Cluster(servers, Locality.AUTO, "0.7", true).start();
    long settled = cluster.run(Duration.ofMinutes(10)).copiedBytes();
    long copied = settled;
    for (int stay = 0; stay < 24; stay++) {
      ServerId next = cluster.servers.get(stay % 2);
      cluster.logIn(cluster.hosts.get(0), next);
      copied = cluster.run(Duration.ofSeconds(staySeconds)).copiedBytes();
    }
    // Other sessions may make way for it.
    assertThat(copied - settled).isLessThanOrEqualTo(6 * VOLUME_BYTES);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"3, 180", "12, 90", "100, 20"})
  void hostsThatBurstInTurnStopMovingData(int servers, int burstSeconds) {
    LinkSimulation cluster = new Cluster(servers, Locality.AUTO, "0.7", true).start();
    long copied = cluster.run(QUIET).copiedBytes();
    long settled = copied;
    for (int burst = 0; burst < 24; burst++) {
      for (SimulatedHost host : cluster.hosts) {
        boolean isBusy = cluster.servers.indexOf(host.server()) % 3 == burst % 3;
        host.demand = isBusy ? Double.POSITIVE_INFINITY : 0;
      }
      copied = cluster.run(Duration.ofSeconds(burstSeconds)).copiedBytes();
    }
    assertThat(copied - settled).isLessThanOrEqualTo(3 * VOLUME_BYTES * cluster.hosts.size());
  }

  /** A striped volume has a copy at its session's server for a third of its partitions at most. */
  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "LOCAL, 1, true, 0.9",
    "LOCAL, 0, true, 0.9",
    "STRIPED, 1, true, 0.55",
    "STRIPED, 0, false, 0.7"
  })
  void twelveServersSettleToo(Locality locality, String reads, boolean isSpeedKnown, double aim) {
    assertSettlesAt(aim, new Cluster(12, locality, reads, isSpeedKnown), Duration.ofMinutes(8));
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "12, AUTO, 1 0, false, 0.9",
    "100, AUTO, 0, true, 0.9",
    "100, STRIPED, 1, false, 0.48"
  })
  void largerClustersSettleToo(
      int servers, Locality locality, String reads, boolean isSpeedKnown, double aim) {
    assertSettlesAt(
        aim, new Cluster(servers, locality, reads, isSpeedKnown), Duration.ofMinutes(8));
  }
}
