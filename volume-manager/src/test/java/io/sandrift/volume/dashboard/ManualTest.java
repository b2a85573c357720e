package io.sandrift.volume.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManualTest {

  @ParameterizedTest
  @CsvSource({
    "DiskMissing, /#/manual/disks/when-a-disk-is-in-trouble",
    "ServerDown, /#/manual/operating/a-server-is-down",
    "ClockWrong, /#/manual/clocks",
    "OfANewerVersion, /#/manual/operating/alerts"
  })
  void anAlertLeadsToItsProcedure(String alert, String path) {
    assertThat(Manual.procedure(alert)).isEqualTo(path);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CHANGELOG.md", "rules.md"})
  void linkedPagesFromOtherFoldersAreFound(String name) {
    assertThat(Manual.file(name)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"../Manual.class", "absent.md", ""})
  void nothingButTheManualIsFound(String name) {
    assertThat(Manual.file(name)).isEmpty();
  }
}
