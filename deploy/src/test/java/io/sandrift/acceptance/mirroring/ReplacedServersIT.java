package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A mirror between two sites, while all their servers are replaced by ones with other addresses.
 */
@Tag("D8")
@Tag("long")
@Timeout(600)
class ReplacedServersIT {
  private static final int MIB = 1 << 20;

  @TempDir Path directory;
  private RunningCluster east;
  private RunningCluster west;

  @BeforeEach
  void mirror() throws Exception {
    east = RunningCluster.start(1, Files.createDirectory(directory.resolve("east")));
    west =
        RunningCluster.start(
            1, Files.createDirectory(directory.resolve("west")), "--volume-replicas", "1");
    east.createSingleCopy("db", 8 * MIB, 4);
    new TestVolume(east.server(1).url("db")).write(1, 0, MIB);
    String token = run(east, "mirror token").lines().findFirst().orElseThrow();
    run(west, "mirror pair east " + token + " --as west");
    run(east, "mirror create shop db --to west --every 10s");
  }

  @AfterEach
  void stop() throws IOException {
    for (RunningCluster site : Arrays.asList(east, west)) {
      if (site != null) {
        site.close();
      }
    }
  }

  @Test
  void aMirrorOutlastsAllServersOfBothSites() throws Exception {
    for (RunningCluster site : List.of(east, west)) {
      site.join("server-2");
      await()
          .atMost(Sandrift.DEADLINE)
          .until(
              () -> site.get(site.server(2), "/v1/servers/server-1/address-users"),
              answer -> !answer.contains("paired site"));
      assertThat(removeFirstServer(site))
          .doesNotContain("paired site")
          .contains(site.server(1).admin());
    }

    assertSwitchesOver(east.server(2), west.server(2));
    assertThat(run(west, "mirror status")).doesNotContain(east.server(1).admin());
  }

  @Test
  void aSiteThatWasOffDuringTheReplacementLearnsOfItAfterwards() throws Exception {
    await()
        .atMost(Sandrift.DEADLINE)
        .until(
            () -> east.get(east.server(1), "/v1/servers/server-1/address-users"),
            answer -> answer.contains("knows this site only"));
    run(west, "mirror sync shop");
    west.server(1).terminate();
    east.join("server-2");
    assertThat(removeFirstServer(east))
        .contains("Warning: paired site 'west' knows this site only");

    west.server(1).restart();

    west.awaitOutput("mirror status", east.server(2).admin(), Sandrift.DEADLINE);
    assertSwitchesOver(east.server(2), west.server(1));
  }

  private static String removeFirstServer(RunningCluster site) throws Exception {
    String output = run(site, "server remove server-1");
    site.server(1).stop();
    return output;
  }

  private void assertSwitchesOver(RunningCluster.Server from, RunningCluster.Server to)
      throws Exception {
    new TestVolume(from.url("db")).write(2, MIB, MIB);
    for (RunningCluster site : List.of(east, west)) {
      site.awaitOutput(
          "mirror status", "(?s)shop +\\w+ +\\w+ +ok.*\\n(east|west) +ok", Sandrift.DEADLINE);
    }
    run(east, "mirror demote shop --force");
    run(west, "mirror promote shop");
    new TestVolume(to.url("db")).assertHolds(1, 0, MIB);
    new TestVolume(to.url("db")).assertHolds(2, MIB, MIB);
  }

  private static String run(RunningCluster site, String command) {
    return Sandrift.runHere(site.liveAdmin(), 0, command);
  }
}
