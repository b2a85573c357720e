package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.policy.IntakeChange;
import io.sandrift.server.distribution.policy.IntakeState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("I7")
@Timeout(90)
class IntakeTableTest {

  private static final ServerId A = new ServerId("server-a");
  private static final ServerId B = new ServerId("server-b");
  private static final Instant NOW = Instant.ofEpochMilli(1_000_000);

  private final List<IntakeState> heard = new CopyOnWriteArrayList<>();

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private IntakeTable table;

  @BeforeEach
  void start() throws Exception {
    table = new IntakeTable(zookeeper, heard::add);
    table.start();
  }

  @AfterEach
  void stop() throws Exception {
    table.close();
  }

  @Test
  void onlyOneOfTwoConcurrentTakeoversWins() throws Exception {
    IntakeState free = IntakeState.initial("gold");
    assertThat(table.change(change(free, free.takenBy(A, NOW)))).isTrue();
    assertThat(table.change(change(free, free.takenBy(B, NOW)))).isFalse();
  }

  @Test
  void aChangeFromAnOutdatedStateIsRefused() throws Exception {
    IntakeState free = IntakeState.initial("gold");
    IntakeState first = free.takenBy(A, NOW);
    IntakeState second = first.takenBy(B, NOW);
    table.change(change(free, first));
    assertThat(table.change(change(first, second))).isTrue();
    assertThat(table.change(change(first, first.vacated(NOW)))).isFalse();
  }

  @Test
  void listenersAreNotifiedOfChanges() throws Exception {
    IntakeState free = IntakeState.initial("gold");
    table.change(change(free, free.takenBy(A, NOW)));
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> !heard.isEmpty());
    assertThat(heard).containsExactly(free.takenBy(A, NOW));
  }

  private static IntakeChange change(IntakeState before, IntakeState after) {
    return new IntakeChange(IntakeChange.Kind.TAKE_OVER, before, after, "a test", Map.of());
  }
}
