package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.backup.BackupSite;
import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.ExitCode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The most mirrors and the most pairs of one cluster. */
@Tag("S11")
@Tag("long")
@Timeout(900)
@AtLimit("mirrors")
class ManyMirrorsIT extends PairedSitesFixture {

  /** All but one are empty, and so have a long advice in each report. */
  @Test
  void oneOf256MirrorsWithTheLongestLabelsIsSwitchedOver() throws Exception {
    sites.mirrorNewVolume("shop");
    for (int i = 1; i < 256; i++) {
      assertThat(create(i).statusCode()).isEqualTo(201);
    }
    assertThat(create(256).body()).contains("256 mirrors, which is the limit");
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> west.json("mirror status").required("mirrors").size() == 256);
    east.write("shop", 0, 4096, 1);
    byte[] content = east.content("shop");

    east.run("mirror demote shop");
    west.run("mirror promote shop");

    west.assertHolds("shop", content);
  }

  @Test
  void theSeventeenthPairIsRefusedAtBothSites(@TempDir Path files) throws Exception {
    for (int i = 1; i < 16; i++) {
      west.run(
          "mirror pair %s %s --as %s"
              .formatted(Longest.name(i), sites.token(), Longest.name(100 + i)));
    }

    try (BackupSite north = new BackupSite(files)) {
      String ofNorth = north.json("mirror token").required("token").asText();
      assertThat(west.run(ExitCode.CONFLICT, "mirror pair north " + ofNorth + " --as west"))
          .contains("16 pairs");
      assertThat(north.run(ExitCode.CONFLICT, "mirror pair east " + sites.token() + " --as north"))
          .contains("16 pairs");
    }
  }

  private HttpResponse<String> create(int number) throws Exception {
    String label =
        IntStream.range(0, 4)
            .mapToObj(i -> Longest.padded("k" + i + "=" + number, 255))
            .collect(Collectors.joining(","));
    Map<String, Object> mirror =
        Map.of(
            "name",
            Longest.name(number),
            "pair",
            "west",
            "label",
            label,
            "intervalSeconds",
            86_400);
    return PairedSites.send(
        east, "POST", "/v1/mirrors", "", Json.MAPPER.writeValueAsString(mirror));
  }
}
