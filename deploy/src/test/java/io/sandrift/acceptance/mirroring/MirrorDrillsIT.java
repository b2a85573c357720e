package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.TestVolume.MIB;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the manual's page on mirroring, in its order, against two clusters of one
 * server each. Each command must print what the page shows, and the volumes must hold what a host
 * wrote.
 */
@Tag("long")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MirrorDrillsIT {

  private static final List<String> SHOP = List.of("db", "log");

  @TempDir static Path directory;
  private static RunningCluster east;
  private static RunningCluster west;
  private static String token = "";
  private static String point = "";

  @BeforeAll
  static void start() throws Exception {
    east = RunningCluster.start(1, Files.createDirectory(directory.resolve("east")));
    west = RunningCluster.start(1, Files.createDirectory(directory.resolve("west")));
    for (String volume : List.of("db", "log", "uploads")) {
      east.createVolume(volume, 16 * MIB);
    }
  }

  @AfterAll
  static void stop() throws Exception {
    for (RunningCluster site : Arrays.asList(east, west)) {
      if (site != null) {
        site.close();
      }
    }
  }

  @Test
  @Order(1)
  void theSitesArePaired() throws Exception {
    follow("Pair the sites");

    assertThat(run(east, "mirror status")).containsPattern("west +ok");
  }

  @Test
  @Order(2)
  void aNewMirrorsVolumesAreStandbysAtTheOtherSite() throws Exception {
    write(east, 1);

    follow("Create a mirror");

    assertThat(run(west, "volume list"))
        .containsPattern("db .* standby")
        .doesNotContain("incomplete");
  }

  /** The schedules stay, so the later drills run with them. */
  @Test
  @Order(3)
  void theStandbyGetsItsSchedules() throws Exception {
    Path nas = Files.createDirectory(directory.resolve("nas"));
    run(west, "backup target add nas file://" + nas + " --no-encryption");

    follow("Schedule backups at the standby");
  }

  @Test
  @Order(3)
  void aTestClonesTheMirroredData() throws Exception {
    for (MirroringPage.Step step : MirroringPage.steps("Test a failover")) {
      if (step.command().startsWith("volume delete")) {
        volume(west, step.command().split(" ", -1)[2]).assertHolds(1, 0, MIB);
      }
      follow(step);
    }

    assertThat(run(west, "volume list")).doesNotContain("-test");
  }

  @Test
  @Order(4)
  void aFailoverOpensTheLastRecoveryPoint() throws Exception {
    write(east, 2);
    // No further point may carry the next write to the standby.
    run(east, "mirror set shop --every 1h");
    run(west, "mirror sync shop");
    write(east, 3);
    east.server(1).kill();

    follow("Fail over after a disaster");

    assertHolds(west, 2);
  }

  @Test
  @Order(5)
  void aFailbackKeepsTheWritesOfBothSites() throws Exception {
    write(west, 4);
    east.server(1).restart();

    follow("Fail back");

    assertHolds(east, 4);
    Matcher diverged = Pattern.compile("db:diverged-\\S+").matcher(run(east, "snapshot list db"));
    assertThat(diverged.find()).isTrue();
    run(east, "volume create lost --from " + diverged.group());
    volume(east, "lost").assertHolds(3, 0, MIB);
  }

  @Test
  @Order(6)
  void aSwitchOverLosesNoWrite() throws Exception {
    write(east, 5);

    follow("Switch over");

    assertHolds(west, 5);
  }

  @Test
  @Order(7)
  void theSitesAreFoundEqual() throws Exception {
    awaitStatus(east, "shop", "Here +standby");
    run(west, "mirror demote shop");
    run(east, "mirror promote shop");
    run(west, "mirror sync shop");

    follow("Compare the sites");
  }

  @Test
  @Order(8)
  void anAdoptedVolumeKeepsItsOwnDataAsASnapshot() throws Exception {
    west.createVolume("uploads", 16 * MIB);
    volume(west, "uploads").write(6, 0, MIB);
    volume(east, "uploads").write(7, 0, MIB);

    for (MirroringPage.Step step :
        MirroringPage.steps("Use volumes that the standby already has")) {
      if (step.command().startsWith("mirror adopt")) {
        awaitStatus(west, "files", "mirror\\s+adopt");
      }
      follow(step);
    }

    run(west, "mirror test files");
    volume(west, "uploads-test").assertHolds(7, 0, MIB);
    Matcher before =
        Pattern.compile("uploads:before-mirror-\\S+").matcher(run(west, "snapshot list uploads"));
    assertThat(before.find()).isTrue();
    run(west, "volume create former --from " + before.group());
    volume(west, "former").assertHolds(6, 0, MIB);
  }

  @Test
  @Order(9)
  void theStandbyChoosesItsKeepTime() throws Exception {
    follow("Recovery points");

    assertThat(run(west, "mirror status shop")).containsPattern("kept for +7 days");
  }

  @Test
  @Order(10)
  void aPointFromBeforeAnAttackOpens() throws Exception {
    point =
        run(west, "mirror test shop --suffix=-good -o json")
            .replaceAll("(?s).*(mirror-\\d[^\"]+).*", "$1");
    write(east, 8);
    run(west, "mirror sync shop");

    follow("Recover from ransomware");

    volume(west, "db-check").assertHolds(5, 0, MIB);
    assertHolds(west, 5);
  }

  @Test
  @Order(11)
  void aRenewedPairKeepsItsMirrors() throws Exception {
    follow("Security");
    follow("Fail back");

    assertHolds(east, 5);
  }

  @Test
  @Order(12)
  void bothSitesKeepTheVolumesOfADeletedMirror() throws Exception {
    run(east, "mirror delete files --yes");
    run(west, "mirror delete files --yes");

    follow("Stop mirroring");

    assertHolds(east, 5);
    assertHolds(west, 5);
  }

  private static void follow(String heading) throws IOException {
    MirroringPage.steps(heading).forEach(MirrorDrillsIT::follow);
  }

  private static void follow(MirroringPage.Step step) {
    String output =
        run(
            step.site().equals("east") ? east : west,
            step.command()
                .replaceFirst("^mirror pair \\S+", "$0 " + token)
                .replace("POINT", point));
    if (step.command().startsWith("mirror token")) {
      token = output.lines().findFirst().orElseThrow();
    }
    assertThat(step.output().stream().map(MirroringPage::generalized))
        .as("what the page shows after '%s', which printed:%n%s", step.command(), output)
        .isSubsetOf(output.lines().map(MirroringPage::generalized).toList());
  }

  private static String run(RunningCluster site, String command) {
    return Sandrift.runHere(site.liveAdmin(), 0, command);
  }

  private static void awaitStatus(RunningCluster site, String mirror, String pattern) {
    await()
        .atMost(Sandrift.DEADLINE)
        .untilAsserted(
            () -> assertThat(run(site, "mirror status " + mirror)).containsPattern(pattern));
  }

  private static TestVolume volume(RunningCluster site, String name) {
    return new TestVolume(site.server(1).url(name));
  }

  private static void write(RunningCluster site, int value) throws IOException {
    for (String name : SHOP) {
      volume(site, name).write(value, 0, MIB);
    }
  }

  private static void assertHolds(RunningCluster site, int value) throws IOException {
    for (String name : SHOP) {
      volume(site, name).assertHolds(value, 0, MIB);
    }
  }
}
