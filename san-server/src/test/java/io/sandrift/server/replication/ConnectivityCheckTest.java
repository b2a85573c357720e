package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class ConnectivityCheckTest {
  private final EmbeddedChannel time = new EmbeddedChannel();
  private final List<Runnable> pings = new ArrayList<>();
  private boolean mayChange;

  @Test
  void oneAnswerIsEnough() {
    find("a", "b", "c");
    pings.get(1).run();
    pass(Duration.ZERO);
    assertThat(mayChange).isTrue();
  }

  @Test
  void aServerThatReachesNobodyLetsTheOthersGoFirst() {
    find("a", "b", "c");
    pass(Duration.ofSeconds(2));
    assertThat(mayChange).isFalse();

    pass(Duration.ofSeconds(1));
    assertThat(mayChange).isTrue();
  }

  @Test
  void oneOfTwoServersDoesNotWait() {
    find("a", "b");
    pass(Duration.ZERO);
    assertThat(mayChange).isTrue();
  }

  private void find(String... servers) {
    time.freezeTime();
    Set<ServerId> ids = Stream.of(servers).map(ServerId::new).collect(Collectors.toSet());
    new ConnectivityCheck(
            new ServerId("a"),
            () -> ids,
            (server, answered) -> pings.add(answered),
            new ReplicaLoop(time.eventLoop(), Optional::empty))
        .find(() -> mayChange = true);
  }

  private void pass(Duration duration) {
    time.advanceTimeBy(duration.toNanos(), TimeUnit.NANOSECONDS);
    time.runScheduledPendingTasks();
    time.runPendingTasks();
  }
}
