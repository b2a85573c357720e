package io.sandrift.server.monitoring.waits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.sample.Waits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S1")
class WaitSamplerTest {

  private final List<SessionLoad> sessions = new ArrayList<>();
  private Probes.Readings readings = new Probes.Readings(0, 0, 0, 0, 0, 0);
  private Impairment known;
  private double theirDelayMillis;

  @Test
  void aLinkOnWhichAllHostsWaitIsTheServers() {
    session("a", 40, 100, 0);
    session("b", 40, 100, 0);
    assertThat(waits().linkMillis()).isEqualTo(100);
  }

  @Test
  void oneHostBehindASlowLinkDoesNotLoadTheServer() {
    session("slow", 40, 100, 0);
    session("slow", 40, 100, 0);
    session("light", 2, 0.1, 0);
    assertThat(waits().linkMillis()).isLessThan(0.5);
  }

  @Test
  void aLoneSessionCountsOnlyIfTheLinkIsKnownToBeSlow() {
    session("a", 40, 100, 0);
    assertThat(waits().linkMillis()).isZero();
    known = new Impairment(Bottleneck.LINK, 20, 0.25);
    assertThat(waits().linkMillis()).isEqualTo(100);
  }

  @Test
  void errorsThatMostHostsGetAreTheServers() {
    session("a", 100, 0, 0.5);
    session("b", 100, 0, 0.5);
    session("c", 100, 0, 0);
    assertThat(waits().failedShare()).isEqualTo(0.5);
  }

  @Test
  void oneHostThatRepeatsAFailingCommandDoesNotLoadTheServer() {
    session("a", 9000, 0, 1);
    session("b", 100, 0, 0);
    assertThat(waits().failedShare()).isZero();
  }

  @Test
  void errorsFromAnotherServerAreNotCountedHere() {
    session("a", 100, 0, 0.5);
    session("b", 100, 0, 0.5);
    readings = new Probes.Readings(0, 0, 0, 0, 97, 0);
    assertThat(waits().failedShare()).isZero();
  }

  @Test
  void aWaitForTheProcessorIsNotBlamedOnPeersOrDisks() {
    session("a", 1000, 0, 0);
    readings = new Probes.Readings(0.1, 0.08, 5, 0.03, 0, 0);
    Waits waits = waits();
    assertThat(new double[] {waits.peersMillis(), waits.diskMillis(), waits.processorMillis()})
        .containsExactly(new double[] {7, 18, 30}, within(0.01));
  }

  @Test
  void aPingThatWaitsForThePeersProcessorIsNotBlamedOnTheLink() {
    session("a", 1000, 0, 0);
    readings = new Probes.Readings(0.03, 0, 0, 0, 0, 0);
    theirDelayMillis = 10;
    assertThat(waits().peersMillis()).isZero();
  }

  @Test
  void aWaitForTheProcessorIsNotBlamedOnPeersUnderLightLoad() {
    session("a", 100, 0, 0);
    readings = new Probes.Readings(0.009, 0, 0, 0.002, 0, 0);
    assertThat(waits().peersMillis()).isLessThan(0.01);
  }

  @Test
  void aNodeWithAnInitiatorNameForEachVolumeIsOneHost() {
    session("node:one", 40, 100, 0);
    session("node:two", 40, 100, 0);
    session("light", 2, 0.1, 0);
    assertThat(waits().linkMillis()).isLessThan(0.5);
  }

  @Test
  void aLinkThatCarriesOnlyOneCommandInSecondsIsSeen() {
    session("a", 0.3, 1000, 0);
    session("b", 0.3, 1000, 0);
    assertThat(waits().linkMillis()).isGreaterThan(500);
  }

  @Test
  void packetsThatAreLostOnTheWayToPeersCountAsAWait() {
    session("a", 1000, 0, 0);
    readings = new Probes.Readings(0, 0, 0, 0, 0, 0.05);
    assertThat(waits().peersMillis()).isCloseTo(20, within(0.01));
  }

  @Test
  void aSlowRequestNowAndThenIsNoLoad() {
    session("a", 1, 0, 0);
    readings = new Probes.Readings(0.02, 0.02, 0.02, 0.02, 0, 0);
    Waits waits = waits();
    assertThat(List.of(waits.peersMillis(), waits.diskMillis(), waits.processorMillis()))
        .allMatch(millis -> millis < 0.5);
  }

  private void session(String host, double operations, double linkMillis, double failed) {
    sessions.add(
        new SessionLoad(
            "s" + sessions.size(),
            host,
            "gold",
            Instant.EPOCH,
            operations,
            65_536 * operations,
            0,
            Map.of(),
            linkMillis,
            failed,
            null,
            false,
            "",
            null));
  }

  private Waits waits() {
    WaitSampler sampler = new WaitSampler(isBusy -> readings);
    double failures =
        sessions.stream()
            .mapToDouble(each -> each.operationsPerSecond() * each.failedShare())
            .sum();
    WaitSampler.Activity activity =
        new WaitSampler.Activity(
            sessions, session -> session.client().split(":")[0], 0, Math.round(failures), 0);
    for (int window = 0; window < 30; window++) {
      sampler.sample(activity, known, theirDelayMillis);
    }
    return sampler.sample(activity, known, theirDelayMillis);
  }
}
