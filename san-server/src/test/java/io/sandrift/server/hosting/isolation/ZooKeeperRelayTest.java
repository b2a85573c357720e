package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("S12")
class ZooKeeperRelayTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final Duration SOON = Duration.ofSeconds(60);
  private static final SplitRule.Standing STANDING = new SplitRule.Standing(true, false, 1, -1);
  private static final SplitWatch.Word TO_B = new SplitWatch.Word("b", STANDING, false);

  @Test
  void aServerAnswersOnlyWhileItRuns() {
    try (ZooKeeperRelay a = started("a")) {
      try (ZooKeeperRelay b = started("b")) {
        assertThat(a.ask(TO_B, SOON, () -> {})).succeedsWithin(SOON).isEqualTo(STANDING);
      }

      assertThat(a.ask(TO_B, Duration.ofMillis(300), () -> {})).failsWithin(SOON);
    }
  }

  private static ZooKeeperRelay started(String name) {
    ZooKeeperRelay relay = new ZooKeeperRelay(new ServerId(name), ENSEMBLE.client());
    relay.serve((from, word) -> CompletableFuture.completedFuture(word.standing()));
    return relay;
  }
}
