package io.sandrift.server.distribution.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure.Part;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S3")
@Tag("S10")
class SessionAffinityTest {

  private final BalancingPolicy policy =
      (BalancingPolicy) new PolicySpec("adaptive", Map.of()).create(Loads.inputs(1));
  private final VirtualCluster cluster = new VirtualCluster(policy, 1);

  private ServerId homeServer = Loads.id("a");
  private ServerId ownServer;

  SessionAffinityTest() {
    List.of("a", "b", "c").forEach(server -> cluster.server(server, 32));
    cluster.noise = 0.1;
  }

  @Test
  void aLoginGoesHomeAlthoughAnotherServerIsIdle() {
    assertThat(login(Loads.server("a").pressure(0.4), "other")).isEqualTo("a");
  }

  @ParameterizedTest
  @CsvSource({"0.4, a", "0.7, b"})
  void theServerOnTheHostsMachineGoesBeforeTheHomeServerUnlessItIsLoaded(
      double pressure, String chosen) {
    ownServer = Loads.id("a");
    homeServer = Loads.id("b");

    assertThat(login(Loads.server("a").pressure(pressure), "other")).isEqualTo(chosen);
  }

  @Test
  void aLoginAvoidsALoadedHomeServer() {
    assertThat(login(Loads.server("a").pressure(0.7), "other")).isEqualTo("b");
  }

  @Test
  void aLoginAvoidsADrainingHomeServer() {
    assertThat(login(Loads.server("a").draining(), "other")).isEqualTo("b");
  }

  @Test
  void aLoginIsNotDrivenAwayByTheSessionThatItReplaces() {
    assertThat(login(Loads.server("a").pressure(0.7), "new")).isEqualTo("a");
  }

  @Test
  void aReplacedSessionExcusesOnlyItsOwnLoad() {
    assertThat(login(Loads.server("a").pressure(0.9), "new")).isEqualTo("b");
  }

  @Test
  void aLoginIsNotDrivenAwayByLoadThatHasEnded() {
    assertThat(login(Loads.server("a").part(Part.STORAGE, 0.9).fading(0.9).load())).isEqualTo("a");
  }

  @Test
  void aLoginAvoidsAHomeServerWhoseProcessorsAreBusyWithoutSessions() {
    assertThat(login(Loads.server("a").part(Part.CPU, 0.9).fading(0.9).load())).isEqualTo("b");
  }

  @Test
  void aBurstOfLoginsDoesNotAllGoHome() {
    assertThat(Stream.generate(() -> login(Loads.server("a").pressure(0.4), "other")).limit(20))
        .startsWith("a")
        .contains("b");
  }

  @Test
  void sessionsStayAtAHomeServerThatIsNotLoaded() {
    for (int i = 0; i < 6; i++) {
      cluster.session("s" + i, "a", "a", time -> 2);
    }
    cluster.run(Duration.ofMinutes(5));
    assertThat(cluster.made).isEmpty();
  }

  @Test
  void sessionsLeaveALoadedHomeServerAndReturnOnceItIsCalm() {
    for (int i = 0; i < 12; i++) {
      cluster.session("s" + i, "a", "a", time -> time < 1800 ? 6 : 0.5);
    }
    cluster.run(Duration.ofMinutes(1));
    assertThat(cluster.imbalance()).isLessThan(1.3);
    cluster.run(Duration.ofMinutes(29));
    assertThat(cluster.returned(Duration.ofHours(1))).isZero();
    cluster.run(Duration.ofMinutes(3));
    assertThat(cluster.sessions).allMatch(session -> session.at.equals(session.homeServer));
  }

  @Test
  void aLoneHeavySessionReturnsAndStays() {
    cluster.session("s", "b", "a", time -> 32);
    cluster.run(Duration.ofMinutes(30));
    assertThat(cluster.made).extracting(VirtualCluster.Made::to).containsExactly(Loads.id("a"));
  }

  @Test
  void aLoadThatComesAndGoesMovesSessionsEverMoreRarely() {
    for (int i = 0; i < 3; i++) {
      cluster.session("s" + i, "a", "a", time -> time % 360 < 180 ? 16 : 1);
    }
    cluster.run(Duration.ofHours(3));
    cluster.made.clear();
    cluster.run(Duration.ofHours(1));
    assertThat(cluster.made).hasSizeLessThan(7);
  }

  private String login(Loads home, String sessionThere) {
    SessionLoad there =
        new SessionLoad(sessionThere, "host", Loads.GOLD, Loads.NOW, 1000, 0, 8, Map.of());
    return login(home.sessions(1).load(List.of(there)));
  }

  private String login(ServerLoad home) {
    SystemLoad load = SystemLoad.of(Loads.NOW, List.of(home, Loads.server("b").load()));
    AllocationRequest request =
        new AllocationRequest(
            "new",
            "host",
            "db",
            Loads.GOLD,
            Loads.id("b"),
            Set.of(),
            Map.of(Loads.id("a"), 1.0),
            0.05,
            0,
            Set.of(),
            null,
            homeServer,
            ownServer,
            "");
    return policy.allocate(request, load, Loads.NOW).orElseThrow().server().value();
  }
}
