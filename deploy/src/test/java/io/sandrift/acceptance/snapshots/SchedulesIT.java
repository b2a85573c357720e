package io.sandrift.acceptance.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.OpenApiCheck;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Schedules of snapshots, by an administrator's commands. */
@Tag("S11")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class SchedulesIT {

  private static final Duration SOON = Duration.ofSeconds(60);
  @TempDir private static Path directory;
  private static RunningCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(2, directory);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @Test
  @Order(1)
  void aNewVolumeCanHaveASnapshotAtOnce() {
    run(0, "volume create lone --size 2MiB --partitions 2 --replicas 1");
    run(0, "snapshot create lone:first");
  }

  @Test
  @Order(2)
  void eachScheduleTakesItsFirstSnapshotAtOnce() {
    run(0, "volume create db --size 2MiB --partitions 2 --replicas 2");
    run(0, "snapshot schedule db --every 1h --keep 24 --every 1d --keep 30");
    eventually("snapshot list db", "(?s)(?=.*auto-1h-).*auto-1d-");
  }

  @Test
  @Order(3)
  void aSingleScheduleIsChangedAndTheOthersStay() {
    assertThat(run(0, "snapshot schedule db --every 60m --keep 5"))
        .containsPattern("db +1h +5 .*\ndb +1d +30 ");
  }

  @Test
  @Order(4)
  void mistakesAreExplained() {
    assertThat(run(2, "snapshot schedule db --every 1h")).contains("a --keep for each --every");
    assertThat(run(2, "snapshot schedule db --every often --keep 1"))
        .contains("no interval", "such as");
    assertThat(run(2, "snapshot schedule db --every 1h --keep 0")).contains("1 snapshot or more");
    assertThat(run(2, "snapshot schedule db --every 1h --keep 1 --every 60m --keep 2"))
        .contains("same interval");
    assertThat(run(2, "snapshot schedule --every 1h remove db")).contains("after 'remove'");
    assertThat(run(3, "snapshot schedule remove db --every 2h")).contains("no schedule");
    assertThat(run(3, "snapshot schedule list nowhere")).contains("no volume");
  }

  @Test
  @Order(5)
  void aFailureShowsInTheListAndInTheMetricsOfEachServer() throws Exception {
    // A user has already taken the snapshot's name for today, and for tomorrow in case
    // midnight passes.
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    for (LocalDate day : List.of(today, today.plusDays(1))) {
      run(0, "snapshot create lone:auto-1d-" + day.format(DateTimeFormatter.BASIC_ISO_DATE));
    }
    run(0, "snapshot schedule lone --every 1d --keep 1");
    eventually("snapshot schedule list", "lone +1d .*failing: .*exists already");
    Awaitility.await()
        .atMost(SOON)
        .until(
            () ->
                cluster
                    .get(cluster.server(2), "/metrics")
                    .contains("sandrift_snapshot_schedules_failing 1"));
  }

  @Test
  @Order(6)
  void theListIsAsTheOpenApiDocumentSays() throws Exception {
    ObjectMapper json = new ObjectMapper();
    OpenApiCheck check =
        new OpenApiCheck(json.readTree(cluster.get(cluster.server(2), "/v1/openapi.json")));
    JsonNode list = json.readTree(cluster.get(cluster.server(2), "/v1/schedules"));
    assertThat(check.answer("get", "/v1/schedules", 200, "application/json", list)).isEmpty();
  }

  @Test
  @Order(7)
  void removedSchedulesLeaveTheirSnapshots() {
    assertThat(run(0, "snapshot schedule remove db --every 1h"))
        .contains("1d")
        .doesNotContain("1h");
    assertThat(run(0, "snapshot schedule remove db")).doesNotContain("1d");
    assertThat(run(0, "snapshot list db")).contains("auto-1h-", "auto-1d-");
  }

  @Test
  @Order(8)
  void anotherServerContinuesWhenTheFirstHasStopped() throws Exception {
    cluster.awaitWhole("db");
    cluster.server(1).stop();
    run(0, "snapshot schedule db --every 1w --keep 4");
    eventually("snapshot list db", "auto-1w-");
  }

  private static void eventually(String command, String expected) {
    cluster.awaitOutput(command, expected, SOON);
  }

  private static String run(int exitCode, String command) {
    return Sandrift.runHere(cluster.liveAdmin(), exitCode, command);
  }
}
