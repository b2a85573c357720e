package io.sandrift.volume.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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
  @ValueSource(strings = {"CHANGELOG.md", "measurements.md"})
  void linkedPagesFromOtherFoldersAreFound(String name) {
    assertThat(Manual.file(name)).isPresent();
  }

  /** Mails and bookmarks have the addresses of 0.6, whose pages were all in one folder. */
  @Test
  void thePagesOfThePreviousReleaseKeepTheirAddresses() {
    String pages =
        """
        README api architecture backup-format backup-targets backup balance checksums clocks
        cluster commands conformance dashboard database disks distribution ensemble export
        failures formats getting-started glossary how-it-works install kubernetes-csi limits
        load maintenance metrics mounting network notifications older-releases operating
        performance planning platforms policy-parameters proxmox qos recovery repartition
        restore security settings snapshots support tested upgrade volumes zones
        """;

    assertThat(pages.strip().split("\\s+")).allMatch(page -> Manual.file(page + ".md").isPresent());
  }

  @Test
  void thePagesAndPicturesOfAllFoldersAreServedUnderNamesOfTheirOwn() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("..", "..", "docs"))) {
      assertThat(
              files
                  .filter(file -> !file.toString().contains("decisions"))
                  .map(file -> file.getFileName().toString())
                  .filter(name -> name.matches(".*\\.(md|svg|png)")))
          .doesNotHaveDuplicates()
          .allMatch(name -> Manual.file(name).isPresent());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"../Manual.class", "absent.md", ""})
  void nothingButTheManualIsFound(String name) {
    assertThat(Manual.file(name)).isEmpty();
  }
}
