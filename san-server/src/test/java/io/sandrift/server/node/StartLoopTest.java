package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.node.setup.SetupException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class StartLoopTest {
  private static final StartLoop.Attempt<String> SERVES = (parts, outdated) -> Optional.of("up");
  private static final StartLoop.Attempt<String> RECOVERS = (parts, outdated) -> Optional.empty();
  private static final StartLoop.Attempt<String> FAILS =
      (parts, outdated) -> {
        throw new SetupException("refused");
      };

  private final List<String> events = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<String>> outdated = new CopyOnWriteArrayList<>();

  @Test
  void aFailureOfTheFirstAttemptGoesToTheCallerAndLeavesNothingOpen() {
    assertThatThrownBy(loop(List.of(FAILS, SERVES))::start).hasMessage("refused");
    assertThat(events).containsExactly("open", "close");
  }

  @Test
  void aFailureAfterARecoveryIsRepeated() throws Exception {
    try (StartLoop<String> loop = loop(List.of(RECOVERS, FAILS, SERVES))) {
      assertThat(loop.start()).isEqualTo("up");
      assertThat(events).containsExactly("open", "close", "open", "close", "open");
    }
  }

  @Test
  void aStartThatFailsBecauseTheCatalogIsOldBeginsAgain() throws Exception {
    StartLoop.Attempt<String> contradicted =
        (parts, old) -> {
          old.complete("ZooKeeper is empty");
          throw new IllegalStateException("ZooKeeper is empty");
        };
    try (StartLoop<String> loop = loop(List.of(contradicted, SERVES))) {
      assertThat(loop.start()).isEqualTo("up");
    }
  }

  @Test
  void aServerStartsAgainEachTimeThatItsCatalogTurnsOutToBeOld() throws Exception {
    try (StartLoop<String> loop = loop(List.of(SERVES, FAILS, SERVES, SERVES))) {
      loop.start();
      outdated.get(0).complete("first");
      await().until(() -> outdated.size() == 3);
      outdated.get(2).complete("second");
      await().until(() -> outdated.size() == 4);
    }
    assertThat(events)
        .containsExactly("open", "close", "open", "close", "open", "close", "open", "close");
  }

  @Test
  void aStopEndsTheAttempts() {
    StartLoop<String> loop = loop(List.of(RECOVERS, SERVES));
    loop.close();
    assertThatThrownBy(loop::start).hasMessageContaining("stopped");
    assertThat(events).containsExactly("open", "close");
  }

  private StartLoop<String> loop(List<StartLoop.Attempt<String>> attempts) {
    Iterator<StartLoop.Attempt<String>> next = attempts.iterator();
    return new StartLoop<>(
        (parts, old) -> {
          events.add("open");
          parts.<AutoCloseable>add(() -> events.add("close"));
          outdated.add(old);
          return next.next().open(parts, old);
        },
        again -> {},
        new CountDownLatch(1),
        Duration.ZERO);
  }
}
