package io.sandrift.acceptance.monitoring;

import static io.sandrift.acceptance.TestVolume.KIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.server.monitoring.trend.Trends;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Capacity, trends, alerts and the audit log, through an administrator's commands. */
@Tag("S11")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class HistoryIT {
  @TempDir private static Path directory;
  private static RestartableNode server;

  @BeforeAll
  static void start() throws Exception {
    server =
        RestartableNode.startAlone(
            directory.resolve("data"),
            new SettingsReader().flag(ServerSettings.STORE_CAPACITY, "100MiB"));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  @Order(1)
  @Tag("main-path")
  void overcommitIsWarnedOfAndChangesNoExitCode() {
    server.eventually("cluster capacity", "one +100MiB");
    assertThat(server.run("volume create db --size 100MiB")).doesNotContain("Warning");
    assertThat(server.run("volume resize db --size 600MiB")).containsPattern("Warning: .*600 %");
    assertThat(server.run("volume create log --size 100MiB")).containsPattern("Warning: .*700 %");
    assertThat(server.run("cluster status --check")).containsPattern("Warning: .*700 %");
    server.eventually("cluster alerts", "Overcommitted +warning");
    server.run(1, "cluster alerts --check");
  }

  @Test
  @Order(2)
  @Tag("main-path")
  void aChangeIsLoggedWithOldAndNewValues() {
    assertThat(server.run("audit --since Yesterday --volume DB"))
        .contains("size 100MiB -> 600MiB")
        .doesNotContain("name log");
    assertThat(server.run("audit --until yesterday")).hasLineCount(1);
  }

  @Test
  @Order(3)
  void aRefusedLoginIsLogged() throws Exception {
    assertThatIOException().isThrownBy(() -> server.volume("db").read(0, 4 * KIB));
    assertThat(server.run("audit --kind logins -o wide"))
        .containsPattern("127.0.0.1 .* of iqn.* to db refused");
  }

  @Test
  @Order(4)
  void aRestartKeepsTheTrendAndRepeatsNoEvent() throws Exception {
    server.eventually("cluster trends --since 30d -o wide", "100MiB +700MiB");
    stop();
    assertThat(
            new Trends(directory.resolve("data/trends"))
                .own()
                .read(Instant.EPOCH, Instant.now(), Duration.ofHours(1)))
        .isNotEmpty();
    start();
    server.eventually("audit", "(?s)one returned.*one was stopped");
    assertThat(Files.readString(directory.resolve("data/audit/cluster.jsonl")))
        .containsOnlyOnce("Overcommitted raised")
        .doesNotContain("lost");
  }
}
