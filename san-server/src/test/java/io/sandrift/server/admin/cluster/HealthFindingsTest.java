package io.sandrift.server.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.volume.api.AnswerJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HealthFindingsTest {

  private static final String ENDED =
      "this problem has ended, and its alert will clear shortly: trouble";

  @Test
  void aCriticalAlertIsAProblem() {
    JsonNode status = status(List.of(), Set.of(), AlertType.DISK_MISSING);

    assertThat(status.path("health").asText()).isEqualTo("degraded");
    assertThat(status.path("problems")).extracting(JsonNode::asText).containsExactly("trouble");
  }

  @Test
  void aWarningThatOutlastsItsCauseSaysThatTheProblemHasEnded() {
    JsonNode status = status(List.of(), Set.of(), AlertType.COPIES_MISSING);

    assertThat(status.path("warnings")).extracting(JsonNode::asText).containsExactly(ENDED);
  }

  @Test
  void aWarningLeavesTheHealthAlone() {
    JsonNode status = status(List.of(), Set.of(), AlertType.DISK_WORN);

    assertThat(status.path("health").asText()).isEqualTo("ok");
    assertThat(status.path("warnings")).extracting(JsonNode::asText).containsExactly("trouble");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"OVERCOMMITTED", "STORE_FILLING"})
  void noOpenAlertGoesUntold(AlertType type) {
    assertThat(status(List.of(), Set.of(), type).findValuesAsText("alert"))
        .containsExactly(type.toString());
  }

  @ParameterizedTest
  @EnumSource(names = {"VOLUME_UNREACHABLE", "WRITES_WAITING", "ZOOKEEPER_AWAY"})
  void aCriticalAlertThatOutlastsItsCauseCountsUntilItClears(AlertType type) {
    JsonNode status = status(List.of(), Set.of(), type);

    assertThat(status.path("health").asText()).isEqualTo("degraded");
    assertThat(status.path("problems").path(0).asText()).isEqualTo(ENDED);
  }

  @ParameterizedTest
  @EnumSource(names = {"DISK_MISSING", "DISK_HUNG", "DISK_FAILED"})
  void theAlertOfADiskIsOverOnceItsOwnServerHasNoDeadDisk(AlertType type) {
    DeadDisks atA = new DeadDisks(Map.of("a", List.of("d1"), "b", List.of()));
    DeadDisks atB = new DeadDisks(Map.of("a", List.of(), "b", List.of("d1")));

    assertThat(status(List.of(), Set.of(), atA, type).at("/problems/0").asText()).isEqualTo(ENDED);
    assertThat(status(List.of(), Set.of(), atB, type).at("/problems/0").asText())
        .isEqualTo("trouble");
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVER_DOWN", "COPIES_MISSING"})
  void anAbsentServerIsToldOnce(AlertType type) {
    assertThat(status(List.of("b is gone"), Set.of("b"), type).findValuesAsText("summary"))
        .containsExactly("b is gone");
  }

  @Test
  @Tag("S11")
  void aMissingDiskComesBeforeItsEffects() {
    JsonNode status = status(List.of("4 volumes lack copies"), Set.of(), AlertType.DISK_MISSING);

    assertThat(status.path("causes"))
        .extracting(JsonNode::asText)
        .containsExactly("trouble", "4 volumes lack copies");
  }

  private static JsonNode status(List<String> causes, Set<String> gone, AlertType open) {
    return status(causes, gone, new DeadDisks(Map.of()), open);
  }

  private static JsonNode status(
      List<String> causes, Set<String> gone, DeadDisks disks, AlertType open) {
    HealthFindings findings =
        new HealthFindings(
            causes,
            gone,
            disks,
            List.of(),
            List.of(Alert.since(Instant.EPOCH, open, "b", "trouble")));
    return AnswerJson.write(findings.diagnosis(causes))
        .put("health", findings.health(false).toString());
  }
}
