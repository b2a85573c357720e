package io.sandrift.server.distribution.policy;

import static io.sandrift.server.distribution.policy.Loads.server;
import static io.sandrift.server.distribution.policy.Loads.system;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.view.SystemLoad;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S5")
class GuaranteesTest {

  private final Guarantees guarantees = new Guarantees();
  private final AllocationPolicy policy = new LeastLoadedPolicy(3, new SplittableRandom(1));

  @Test
  void aMinimumGoesWhereTheLeastIsGuaranteed() {
    assertThat(place(500, system(server("a").guaranteeing(2000), server("b").pressure(0.4))))
        .isEqualTo("b");
  }

  @Test
  void aMinimumAvoidsABusyServer() {
    assertThat(place(500, system(server("a").guaranteeing(2000), server("b").pressure(0.9))))
        .isEqualTo("a");
  }

  @Test
  void minimumsThatComeTogetherAreSpread() {
    SystemLoad load = system(server("a"), server("b").pressure(0.2), server("c").pressure(0.4));

    assertThat(List.of(place(500, load), place(500, load), place(500, load)))
        .containsExactly("a", "b", "c");
  }

  @Test
  void otherClientsAvoidABusyServerThatGuaranteesSomething() {
    assertThat(
            place(
                0, system(server("a").guaranteeing(500).pressure(0.7), server("b").pressure(0.8))))
        .isEqualTo("b");
  }

  @Test
  void noClientIsTurnedAway() {
    SystemLoad load = system(server("a").guaranteeing(500).pressure(2));

    assertThat(List.of(place(0, load), place(500, load))).containsOnly("a");
  }

  private String place(int minIops, SystemLoad load) {
    return guarantees
        .allocate(policy, Loads.request(), minIops, load, Loads.NOW)
        .orElseThrow()
        .server()
        .value();
  }
}
