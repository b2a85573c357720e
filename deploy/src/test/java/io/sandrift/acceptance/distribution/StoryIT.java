package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.load.json.Json;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests one run of the README's story. The demo judges the figures, which no test's clock does. */
@Tag("S2")
@Tag("long")
@Timeout(660)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoryIT {

  private static final Duration DEADLINE = Duration.ofMinutes(10);

  @TempDir static Path data;
  private static RunningServer demo;

  @BeforeAll
  static void start() throws Exception {
    demo = RunningServer.startThree(data, "--story", "--exit");
  }

  @AfterAll
  static void stop() throws Exception {
    if (demo != null) {
      demo.close();
    }
  }

  @Test
  @Order(1)
  void theServersRecordWhatAMoveShouldDoToTheLinksAndWhatItGained() throws Exception {
    String session =
        await()
            .atMost(DEADLINE)
            .pollInterval(Duration.ofMillis(500))
            .failFast(() -> assertThat(demo.isAlive()).as(demo.output()).isTrue())
            .ignoreExceptions()
            .until(StoryIT::sessionThatGained, found -> !found.isEmpty());

    assertThat(Sandrift.runHere(demo.admin(), 0, "session show " + session))
        .contains("expected: demand on the busiest link falls")
        .containsPattern("gain: from [0-9.]+ MB/s .* to [0-9.]+ MB/s");
  }

  @Test
  @Order(2)
  void theStoryEndsWellWithItsSummary() throws Exception {
    await().atMost(DEADLINE).until(() -> !demo.isAlive());

    assertThat(demo.stop()).as(demo.output()).isZero();
    await().atMost(Sandrift.DEADLINE).until(() -> demo.output().contains("all is well"));
    assertThat(demo.output())
        .containsSubsequence(
            "12 hosts log in at server-",
            "times as much",
            "is killed (kill -9)",
            "is back",
            "The volumes are whole again",
            "0 failed requests, 0 wrong blocks")
        .containsPattern("Moves: +[1-9]")
        .containsPattern("Verified: +[1-9]");
  }

  private static String sessionThatGained() throws Exception {
    URI assignments = URI.create("http://" + demo.admin() + "/v1/assignments");
    for (JsonNode each : Json.MAPPER.readTree(assignments.toURL()).path("assignments")) {
      double before = each.at("/gain/before/bytesPerSecond").asDouble();
      if (each.at("/gain/after/bytesPerSecond").asDouble() > before) {
        return each.path("session").asText();
      }
    }
    return "";
  }
}
