package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D8")
class PromotionRulesTest {

  private static final Duration ROUND = Duration.ofSeconds(30);

  private final ModelStandby standby = new ModelStandby(ROUND);

  @Test
  void anEmptiedMirrorOpensTheLastPointWithAllItsVolumes() {
    standby.receive(ROUND, "db", "log");
    String last = standby.receive(ROUND, "db", "log");
    standby.receive(ROUND, "log");
    standby.receive(ROUND);

    assertThat(usualPoint()).contains(last);
  }

  @Test
  void aMirrorThatHasLostMostVolumesLeavesTheChoiceToTheAdministrator() {
    standby.receive(ROUND, "a", "b", "c");
    standby.receive(ROUND, "a");

    assertThat(usualPoint()).isEmpty();
  }

  @Test
  void aMirrorWhoseVolumesWereReplacedOpensTheNewestPoint() {
    standby.receive(ROUND, "db");
    standby.rename("new", "db");

    String newest = standby.receive(ROUND, "new");

    assertThat(usualPoint()).contains(newest);
  }

  @Test
  void anOlderPointOpensItsOwnVolumesAndKeepsAllThatIsNewer() {
    String old = standby.receive(ROUND, "a", "b");
    String newest = standby.receive(ROUND, "a", "b", "c");

    Mirror chosen = PromotionRules.choosing(standby.mirror, old, standby.contents(), standby.now);

    assertThat(chosen.volumes())
        .map(MirroredVolume::key)
        .containsExactly(standby.key("a"), standby.key("b"));
    assertThat(chosen.heldKeys()).containsExactly(standby.key("c"));
    assertThat(chosen.holds(newest)).isTrue();
  }

  @Test
  void aPointThatLacksASnapshotIsRefused() {
    String old = standby.receive(ROUND, "a", "b");
    standby.receive(ROUND, "a", "b");
    standby.deleteSnapshot(old, "b");

    assertThatThrownBy(
            () -> PromotionRules.choosing(standby.mirror, old, standby.contents(), standby.now))
        .hasMessageContaining("have been deleted");
  }

  private Optional<String> usualPoint() {
    return PromotionRules.usualPoint(standby.mirror, standby.contents());
  }
}
