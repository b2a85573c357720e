package io.sandrift.server.distribution.policy;

import static io.sandrift.server.distribution.policy.Loads.id;
import static io.sandrift.server.distribution.policy.Loads.server;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server's zone is the first letter of its id, and the host's is e. */
@Tag("D6")
class HostZoneTest {

  private final BalancingPolicy policy =
      (BalancingPolicy)
          new PolicySpec("adaptive", Map.of())
              .create(
                  new PolicyInputs(
                      new SplittableRandom(1),
                      server -> server.value().substring(0, 1),
                      server -> false));
  private final VirtualCluster cluster = new VirtualCluster(policy, 1);
  private String zone = "e";
  private ServerId homeServer;
  private ServerId ownServer;

  HostZoneTest() {
    List.of("e1", "e2", "n1", "n2", "w1", "w2").forEach(server -> cluster.server(server, 32));
    cluster.noise = 0.1;
  }

  @Test
  void aLoginGetsTheBestServerOfItsZoneAlthoughOthersAreIdle() {
    assertThat(login(server("e1").pressure(0.45), server("e2").pressure(0.3)).reason())
        .startsWith("e2 is in the host's zone");
  }

  @Test
  void aLoginLeavesAZoneWhoseServersAreLoadedImpairedOrDraining() {
    assertThat(
            login(server("e1").pressure(0.7), server("e2").impaired(), server("e3").draining())
                .server()
                .value())
        .doesNotStartWith("e");
  }

  @Test
  void aHostWithoutAZoneGetsTheBestOfAll() {
    zone = "";
    assertThat(login(server("e1").pressure(0.3)).server().value()).doesNotStartWith("e");
  }

  @ParameterizedTest
  @CsvSource({"e1, e1", "w1, e2"})
  void onlyAHomeServerInTheZoneDrawsALogin(String home, String chosen) {
    homeServer = id(home);
    assertThat(login(server("e1").pressure(0.4), server("e2").pressure(0.1)).server())
        .isEqualTo(id(chosen));
  }

  @ParameterizedTest
  @CsvSource({"0.4, e1", "0.7, e2"})
  void theServerOnTheHostsMachineComesFirstAndThenItsZone(double pressure, String chosen) {
    ownServer = id("e1");
    assertThat(login(server("e1").pressure(pressure), server("e2").pressure(0.2)).server())
        .isEqualTo(id(chosen));
  }

  @Test
  void sessionsStayInAZoneThatIsNotLoaded() {
    sessions(12, "e1", time -> 1);
    cluster.run(Duration.ofMinutes(10));
    assertThat(cluster.made).allMatch(move -> move.to().equals(id("e2")));
  }

  @Test
  void aLoadedServerIsRelievedWithinItsZone() {
    cluster.floor.put(id("e2"), 0.25);
    sessions(10, "e1", time -> 1.9);
    cluster.run(Duration.ofMinutes(10));
    assertThat(cluster.made).isNotEmpty().allMatch(move -> move.to().equals(id("e2")));
  }

  @Test
  void sessionsLeaveALoadedZoneAndReturnOnceItIsCalm() {
    sessions(18, "e1", time -> time < 1800 ? 6 : 0.5);
    cluster.run(Duration.ofMinutes(29));
    assertThat(cluster.sessions).anyMatch(session -> !session.at.value().startsWith("e"));
    assertThat(cluster.returned(Duration.ofHours(1))).isZero();

    cluster.run(Duration.ofMinutes(5));
    assertThat(cluster.sessions).allMatch(session -> session.at.value().startsWith("e"));
  }

  @Test
  void aSessionDoesNotReturnToAZoneThatIsNearlyLoaded() {
    List.of("e1", "e2").forEach(server -> cluster.floor.put(id(server), 0.4));
    sessions(1, "w1", time -> 1);
    cluster.run(Duration.ofMinutes(10));
    assertThat(cluster.made).isEmpty();
  }

  @Test
  void aSessionLeavesItsHomeServerInAnotherZoneForGood() {
    cluster.session("s", "w1", "w1", time -> 2);
    cluster.sessions.get(0).zone = zone;
    cluster.run(Duration.ofHours(1));
    assertThat(cluster.made)
        .extracting(move -> move.to().value())
        .singleElement()
        .asString()
        .startsWith("e");
  }

  private void sessions(int count, String at, ToDoubleFunction<Double> demand) {
    for (int i = 0; i < count; i++) {
      cluster.session("s" + i, at, demand);
      cluster.sessions.get(i).zone = zone;
    }
  }

  /** Beside two idle servers in other zones. */
  private Allocation login(Loads... inZone) {
    Loads[] all =
        Stream.concat(Stream.of(inZone), Stream.of(server("n1"), server("w1")))
            .toArray(Loads[]::new);
    AllocationRequest request =
        new AllocationRequest(
            "new",
            "host",
            "db",
            Loads.GOLD,
            id("w1"),
            Set.of(),
            Map.of(id("w1"), 1.0),
            0.05,
            0,
            Set.of(),
            null,
            homeServer,
            ownServer,
            zone);
    return policy.allocate(request, Loads.system(all), Loads.NOW).orElseThrow();
  }
}
