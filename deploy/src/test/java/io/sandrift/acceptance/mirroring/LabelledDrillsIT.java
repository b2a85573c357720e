package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.volume.catalog.Labels;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The labels that {@code mirror test} gives to its clones. */
@Tag("long")
@Tag("D8")
class LabelledDrillsIT extends PairedSitesFixture {

  @Test
  void aCloneHasNoLabelsUnlessAsked() throws IOException {
    mirrorLabelled("plain", "tier=gold");

    west.run("mirror test plain");

    assertThat(labelsOf("plain-test")).isEmpty();
  }

  @Test
  void aCloneGetsItsVolumesLabelsWithAPrefix() throws IOException {
    mirrorLabelled("db", "tier=gold");

    west.run("mirror test db --with-labels");

    assertThat(labelsOf("db-test")).isEqualTo("mirror-test=db,mirror-test/tier=gold");
  }

  @Test
  void theCloneOfAVolumeThatHasLeftGetsItsLabelsOfThatPoint() throws IOException {
    for (String volume : List.of("stays", "leaves")) {
      east.run("volume create " + volume + " --size 8MiB --partitions 4 --label team=old");
    }
    east.run("mirror create old --label team=old --to west --every 1h");
    String point = west.json("mirror test old --suffix=-first").at("/point/name").asText();
    east.run("volume delete leaves --yes");
    west.run("mirror sync old");
    await().atMost(Sandrift.DEADLINE).until(() -> labelsOf("leaves").isEmpty());

    west.run("mirror test old --with-labels --point " + point);

    assertThat(labelsOf("leaves-test")).isEqualTo("mirror-test=old,mirror-test/team=old");
  }

  @Test
  void aSecondLabelledTestWaitsUntilTheFirstIsDeleted() throws Exception {
    mirrorLabelled("twice", "tier=gold");
    west.run("mirror test twice --with-labels");

    assertThat(refusal("twice", 409)).contains("sandrift volume list --label mirror-test=twice");

    west.run("volume delete twice-test --yes");
    west.run("mirror test twice --with-labels --suffix=-again");
  }

  @Test
  void aKeyThatIsTooLongForThePrefixIsRefused() throws Exception {
    mirrorLabelled("wordy", "k".repeat(128) + "=v");

    assertThat(refusal("wordy", 422)).contains("volume 'wordy' can't have its labels");
  }

  @Test
  void aPromotedMirrorDoesNotSelectTheClones() {
    east.run("volume create web --size 8MiB --partitions 4 --label team=web");
    east.run("mirror create team --label team=web --to west --every 1h");
    west.run("mirror test team --with-labels");
    east.run("mirror demote team");
    west.run("mirror promote team");
    west.run("volume create later --size 8MiB --partitions 4 --label team=web");

    east.run("mirror sync team");

    assertThat(east.run("volume list")).contains("later").doesNotContain("web-test");
  }

  private void mirrorLabelled(String name, String label) {
    east.run("volume create " + name + " --size 8MiB --partitions 4 --label " + label);
    east.run("mirror create " + name + " " + name + " --to west --every 1h");
  }

  private String refusal(String mirror, int status) throws Exception {
    var answer =
        PairedSites.send(
            west,
            "POST",
            "/v1/mirrors/" + mirror + "/test",
            "",
            "{\"withLabels\": true, \"suffix\": \"-again\"}");
    assertThat(answer.statusCode()).isEqualTo(status);
    return answer.body();
  }

  private String labelsOf(String volume) throws IOException {
    JsonNode shown = west.json("volume show " + volume);
    return Labels.of(shown.path("labels")).toString();
  }
}
