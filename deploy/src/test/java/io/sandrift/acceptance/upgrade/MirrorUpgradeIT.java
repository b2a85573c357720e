package io.sandrift.acceptance.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.OldSnapshots;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.acceptance.Tool;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A mirror that the previous release has made, while one site after the other is upgraded. See
 * {@link RollingUpgradeIT} for {@code SANDRIFT_PREVIOUS}.
 */
@EnabledIfEnvironmentVariable(named = "SANDRIFT_PREVIOUS", matches = ".+")
@Tag("D8")
@Tag("long")
@Timeout(600)
class MirrorUpgradeIT {

  private static final int MIB = 1 << 20;

  @TempDir Path directory;

  private RunningCluster east;
  private RunningCluster west;

  @BeforeEach
  void mirrorWithThePreviousRelease() throws Exception {
    east = RunningCluster.empty(Files.createDirectory(directory.resolve("east")));
    west = RunningCluster.empty(Files.createDirectory(directory.resolve("west")));
    east.joinFrom(previousRelease(), "server-1");
    west.joinFrom(previousRelease(), "server-1");
    east.createVolume("db", 8 * MIB);
    volume(east).write(1, 0, MIB);
    String token = previous(east, "mirror token").lines().findFirst().orElseThrow();
    previous(west, "mirror pair east " + token + " --as west");
    previous(east, "mirror create shop db --to west --every 10s");
  }

  @AfterEach
  void stop() throws IOException {
    for (RunningCluster site : Arrays.asList(east, west)) {
      if (site != null) {
        site.close();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sitesOfBothReleasesSwitchOverAndBack(boolean isStandbyUpgraded) throws Exception {
    restart(isStandbyUpgraded ? west : east, ClassArchive.options());

    volume(east).write(2, 0, MIB);
    switchOver(east, west);
    volume(west).assertHolds(2, 0, MIB);

    volume(west).write(3, 0, MIB);
    switchOver(west, east);
    volume(east).assertHolds(3, 0, MIB);
  }

  @Test
  void thePreviousCommandFailsOverAtAnUpgradedStandby() throws Exception {
    restart(west, ClassArchive.options());
    east.server(1).kill();
    west.awaitOutput("mirror status", "unreachable", Sandrift.DEADLINE);

    assertThat(previous(west, "mirror status")).contains("promote shop --force");
    previous(west, "mirror promote shop --force --yes");

    volume(west).assertHolds(1, 0, MIB);
  }

  @Test
  void aStandbyGoesBackToThePreviousRelease() throws Exception {
    restart(east, ClassArchive.options());
    restart(west, ClassArchive.options());
    current(west, "mirror set shop --keep 2d");
    volume(east).write(2, 0, MIB);
    current(west, "mirror sync shop");

    restart(west, previousRelease());

    volume(east).write(3, 0, MIB);
    switchOver(east, west);
    volume(west).assertHolds(3, 0, MIB);
  }

  @Test
  void aClusterWithManySnapshotsIsUpgradedAndGoesBackWhileAHostWrites() throws Exception {
    east.joinFrom(previousRelease(), "server-2");
    east.joinFrom(previousRelease(), "server-3");
    east.createVolume("busy", 16 * MIB, 4);
    mirrorOldVolumes(350, "busy");
    east.awaitWhole("busy");
    InitiatorOptions patient =
        InitiatorOptions.DEFAULT.withTimeouts(
            Duration.ofSeconds(5),
            Duration.ofSeconds(20),
            Duration.ofMinutes(3),
            Duration.ofMinutes(3));
    try (Initiator initiator = new Initiator(patient);
        BlockDevice device = initiator.open(DeviceUrl.parse(east.server(1).url("busy")));
        VerifiedLoad load = VerifiedLoad.start(device, 1).paced()) {
      for (List<String> release : List.of(ClassArchive.options(), previousRelease())) {
        restart(west, release);
        for (RunningCluster.Server server : east.servers()) {
          assertThat(server.terminate()).isZero();
          server.restartFrom(release);
          east.awaitWhole("busy");
          load.awaitSteps(20);
          current(west, "mirror sync old");
        }
      }
    }
    assertThat(previous(east, "snapshot list old-0").lines().filter(line -> line.contains(":old-")))
        .hasSize(350);
    byte[] content = new TestVolume(east.server(1).url("busy")).read(0, 16 * MIB);
    previous(east, "mirror demote old --force");
    previous(west, "mirror promote old");
    assertThat(new TestVolume(west.server(1).url("busy")).read(0, 16 * MIB)).isEqualTo(content);
  }

  /** Creates the mirror "old" of 20 volumes that have so many snapshots each, and of others. */
  private void mirrorOldVolumes(int snapshots, String... others) throws Exception {
    List<String> old = IntStream.range(0, 20).mapToObj(i -> "old-" + i).toList();
    for (String name : old) {
      east.createVolume(name, MIB, 1);
    }
    String all = Stream.concat(old.stream(), Stream.of(others)).collect(Collectors.joining(" "));
    previous(east, "mirror create old " + all + " --to west --every 10s");
    OldSnapshots.add(east, old, snapshots);
  }

  private static void switchOver(RunningCluster from, RunningCluster to) throws Exception {
    current(to, "mirror sync shop");
    for (RunningCluster site : List.of(from, to)) {
      site.awaitOutput("mirror status", "shop +\\w+ +\\w+ +ok", Sandrift.DEADLINE);
    }
    previous(from, "mirror demote shop --force");
    current(to, "mirror promote shop");
  }

  private static void restart(RunningCluster site, List<String> classes) throws Exception {
    assertThat(site.server(1).terminate()).isZero();
    site.server(1).restartFrom(classes);
  }

  private static List<String> previousRelease() {
    return List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
  }

  /** Runs the previous release's command. */
  private static String previous(RunningCluster site, String command) throws Exception {
    Tool.Result result =
        Tool.run(
            Sandrift.DEADLINE,
            Stream.of(
                    List.of(ClassArchive.JAVA),
                    previousRelease(),
                    List.of("io.sandrift.deploy.Sandrift"),
                    List.of(command.split(" ", -1)),
                    List.of("--admin", site.liveAdmin()))
                .flatMap(List::stream)
                .toArray(String[]::new));
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  private static void current(RunningCluster site, String command) {
    Sandrift.runHere(site.liveAdmin(), 0, command);
  }

  private static TestVolume volume(RunningCluster site) {
    return new TestVolume(site.server(1).url("db"));
  }
}
