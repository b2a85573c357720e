package io.sandrift.server.distribution.policy;

import static io.sandrift.server.distribution.policy.Loads.GOLD;
import static io.sandrift.server.distribution.policy.Loads.NOW;
import static io.sandrift.server.distribution.policy.Loads.id;
import static io.sandrift.server.distribution.policy.Loads.request;
import static io.sandrift.server.distribution.policy.Loads.server;
import static io.sandrift.server.distribution.policy.Loads.system;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.Draws;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the guarantees that all policies share. */
class AllocationPolicyTest {

  private static String policyName(Draws draw) {
    return draw.oneOf(PolicyCatalog.kinds()).name();
  }

  private static AllocationPolicy policy(String name, long seed) {
    return new PolicySpec(name, Map.of()).create(Loads.inputs(seed));
  }

  /** Servers of all kinds, "s0" to "s" + count. */
  private static SystemLoad any(int count, Random random) {
    Loads[] servers = new Loads[count];
    for (int i = 0; i < count; i++) {
      Loads one =
          server("s" + i)
              .pressure(random.nextDouble() * 2)
              .knee(8 << random.nextInt(4))
              .sessions(random.nextInt(50))
              .reserved(random.nextInt(3) * 0.1);
      switch (random.nextInt(8)) {
        case 0 -> one.suspect();
        case 1 -> one.dead();
        case 2 -> one.draining();
        case 3 -> one.serving("archive");
        case 4 -> one.serving(GOLD, "archive");
        case 5 -> one.unheard();
        default -> one.cpu(random.nextDouble());
      }
      servers[i] = one;
    }
    return system(servers);
  }

  @Test
  @Tag("S4")
  @Tag("S5")
  @Tag("I12")
  void onlyAServerThatIsAliveAndServesTheServiceIsEverSelected() {
    Draws.each(
        500,
        draw -> {
          String name = policyName(draw);
          int count = draw.anInt(0, 9);
          long seed = draw.seed();
          SystemLoad load = any(count, new Random(seed));
          AllocationPolicy policy = policy(name, seed);
          for (int i = 0; i < 20; i++) {
            var selected = policy.allocate(request(), load, NOW.plusSeconds(i));
            if (load.admitting(GOLD).isEmpty()) {
              assertThat(selected).isEmpty();
            } else {
              assertThat(load.find(selected.orElseThrow().server()).admits(GOLD)).isTrue();
              assertThat(selected.get().reason()).isNotBlank();
            }
          }
        });
  }

  @Test
  void aServerThatRefusedIsNotSelectedAgain() {
    Draws.each(
        200,
        draw -> {
          String name = policyName(draw);
          int count = draw.anInt(1, 9);
          long seed = draw.seed();
          SystemLoad load = any(count, new Random(seed));
          AllocationPolicy policy = policy(name, seed);
          AllocationRequest request = request();
          for (int attempt = 0; attempt < load.admitting(GOLD).size(); attempt++) {
            var selected = policy.allocate(request, load, NOW).orElseThrow().server();
            assertThat(request.refused()).doesNotContain(selected);
            request = refusedBy(request, selected);
            assertThat(request.attempt()).isEqualTo(attempt + 1);
          }
          assertThat(policy.allocate(request, load, NOW)).isEmpty();
        });
  }

  @Test
  void theSameSeedGivesTheSameDecisions() {
    Draws.each(
        100,
        draw -> {
          String name = policyName(draw);
          long seed = draw.seed();
          AllocationPolicy one = policy(name, seed);
          AllocationPolicy other = policy(name, seed);
          Random random = new Random(seed);
          for (int i = 0; i < 20; i++) {
            SystemLoad load = any(8, random);
            assertThat(one.allocate(request(), load, NOW.plusSeconds(i)))
                .isEqualTo(other.allocate(request(), load, NOW.plusSeconds(i)));
          }
        });
  }

  @Test
  @Tag("S6")
  void roundRobinGivesEachServerTheSameWhateverItsLoad() {
    Draws.each(
        50,
        draw -> {
          int count = draw.anInt(1, 12);
          int rounds = draw.anInt(1, 10);
          long seed = draw.seed();
          Random random = new Random(seed);
          Loads[] servers = new Loads[count];
          for (int i = 0; i < count; i++) {
            servers[i] = server("s" + i).pressure(random.nextDouble() * 3);
          }
          AllocationPolicy policy = policy("round-robin", seed);
          Map<Object, Integer> given = new HashMap<>();
          for (int i = 0; i < count * rounds; i++) {
            var to = policy.allocate(request(), system(servers), NOW).orElseThrow().server();
            given.merge(to, 1, Integer::sum);
          }
          assertThat(given)
              .hasSize(count)
              .allSatisfy((to, times) -> assertThat(times).isEqualTo(rounds));
        });
  }

  @Test
  @Tag("S6")
  void roundRobinContinuesAfterADepartedServer() {
    AllocationPolicy policy = policy("round-robin", 1);
    SystemLoad all = system(server("a"), server("b"), server("c"));
    assertThat(policy.allocate(request(), all, NOW).orElseThrow().server()).isEqualTo(id("a"));
    assertThat(policy.allocate(request(), all, NOW).orElseThrow().server()).isEqualTo(id("b"));
    SystemLoad without = system(server("a"), server("b").dead(), server("c"));
    assertThat(policy.allocate(request(), without, NOW).orElseThrow().server()).isEqualTo(id("c"));
    assertThat(policy.allocate(request(), without, NOW).orElseThrow().server()).isEqualTo(id("a"));
  }

  @Test
  @Tag("S5")
  void leastLoadedTakesTheLowerOfTwoServersIncludingReservations() {
    SystemLoad load = system(server("a").pressure(0.3).reserved(0.4), server("b").pressure(0.5));
    var selected = policy("least-loaded", 1).allocate(request(), load, NOW).orElseThrow();
    assertThat(selected.server()).isEqualTo(id("b"));
    assertThat(selected.numbers())
        .containsEntry("predicted.a", 0.7)
        .containsEntry("predicted.b", 0.5);
  }

  @Test
  @Tag("S5")
  void leastLoadedSpreadsClientsThatArriveBetweenTwoSamples() {
    Draws.each(
        20,
        draw -> {
          long seed = draw.seed();
          Loads[] servers = new Loads[50];
          for (int i = 0; i < servers.length; i++) {
            servers[i] = server("s" + i);
          }
          SystemLoad load = system(servers);
          AllocationPolicy policy = policy("least-loaded", seed);
          Map<Object, Integer> given = new HashMap<>();
          for (int i = 0; i < 1000; i++) {
            given.merge(
                policy.allocate(request(), load, NOW).orElseThrow().server(), 1, Integer::sum);
          }
          assertThat(given.values())
              .allMatch(times -> times <= 26); // 20 each; by chance it would be 35
        });
  }

  @Test
  void pendingLoadIsForgottenOnceSamplesShowItOrItExpires() {
    PendingLoad ledger = new PendingLoad();
    ledger.add(id("a"), 0.3, NOW);
    assertThat(ledger.predicted(server("a").pressure(0.1).load(), NOW)).isEqualTo(0.4);
    assertThat(ledger.sessions(server("a").sessions(2).load(), NOW)).isEqualTo(3);
    // a sample whose window ends before the session can have come
    assertThat(ledger.predicted(server("a").at(NOW.plusSeconds(1)).load(), NOW.plusSeconds(1)))
        .isEqualTo(0.3);
    assertThat(ledger.predicted(server("a").at(NOW.plusSeconds(3)).load(), NOW.plusSeconds(3)))
        .isZero();
    ledger.add(id("b"), 0.3, NOW);
    assertThat(ledger.predicted(server("b").load(), NOW.plus(PendingLoad.MAX_AGE))).isEqualTo(0.3);
    assertThat(ledger.predicted(server("b").load(), NOW.plus(PendingLoad.MAX_AGE).plusSeconds(1)))
        .isZero();
  }

  @Test
  void aReservationIsNotCountedTwice() {
    PendingLoad ledger = new PendingLoad();
    ledger.add(id("a"), 0.3, NOW);
    assertThat(ledger.predicted(server("a").reserved(0.25).load(), NOW)).isEqualTo(0.3);
    assertThat(ledger.predicted(server("a").reserved(0.5).load(), NOW)).isEqualTo(0.5);
  }

  @Test
  void anInvalidRequestIsRefused() {
    assertThatThrownBy(
            () ->
                new AllocationRequest(
                    "s",
                    "c",
                    "v",
                    GOLD,
                    id("a"),
                    Set.of(),
                    Map.of(),
                    Double.NaN,
                    0,
                    Set.of(),
                    null,
                    null,
                    null,
                    ""))
        .hasMessageContaining("expected pressure");
    assertThatThrownBy(() -> request().with(server("b").load()))
        .hasMessageContaining("the load is that of b, reached was a");
  }

  @Test
  void aSampleFromAWrongClockCountsFromItsArrival() {
    var load = server("a").at(NOW.minus(Duration.ofMinutes(5))).load();
    var heard =
        new ServerLoad(
            load.server(),
            load.liveness(),
            false,
            Set.of(),
            load.sample(),
            load.pressure(),
            0,
            NOW);
    assertThat(SampleWindow.of(heard).to()).isEqualTo(NOW);
    assertThat(SampleWindow.of(heard).missing(NOW.minusMillis(250))).isEqualTo(0.75);
    assertThat(SampleWindow.of(heard).missing(NOW)).isEqualTo(1);
    assertThat(SampleWindow.of(heard).missing(NOW.minusSeconds(1))).isZero();
    assertThat(SampleWindow.of(server("a").unheard().load()).missing(NOW)).isEqualTo(1);
  }

  /** The next attempt, after {@code server} has refused. */
  private static AllocationRequest refusedBy(AllocationRequest before, ServerId server) {
    Set<ServerId> all = new HashSet<>(before.refused());
    all.add(server);
    return new AllocationRequest(
        before.session(),
        before.client(),
        before.volume(),
        before.service(),
        before.reached(),
        before.siblings(),
        before.locality(),
        before.expectedPressure(),
        before.attempt() + 1,
        all,
        before.reachedLoad(),
        before.homeServer(),
        before.ownServer(),
        before.zone());
  }
}
