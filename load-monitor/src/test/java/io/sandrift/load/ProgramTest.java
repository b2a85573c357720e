package io.sandrift.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProgramTest {

  /** Twice, since the first test's program must not stay for the second. */
  @RepeatedTest(2)
  void aProgramIsOutOfReachUntilTheTestRequiresIt() throws Exception {
    ProcessBuilder openssl = new ProcessBuilder("openssl", "version");
    assertThatIOException().isThrownBy(openssl::start);

    Program.OPENSSL.require();

    assertThat(openssl.start().waitFor()).isZero();
  }

  @Test
  void noTestGoesAroundThePathByNamingAProgramsDirectory() throws IOException {
    for (Path source : Sources.tests()) {
      assertThat(Files.readAllLines(source))
          .as("%s; use Program instead", source)
          .noneMatch(line -> line.matches(".*\"(/usr)?(/local)?/s?bin/.*"));
    }
  }

  @Test
  void theSummaryCountsTheSkippedTestsAndNamesEachPackageOnce() {
    List<String> skipped =
        List.of(
            "A#a: qemu-img" + SkippedTests.IS_MISSING + "apt-get install qemu-utils",
            "B#b: weed" + SkippedTests.IS_MISSING + "micromamba install seaweedfs",
            "C#c: qemu-io" + SkippedTests.IS_MISSING + "apt-get install qemu-utils extra",
            "D#d: needs root");

    assertThat(SkippedTests.summary(skipped, "the-list"))
        .contains("3 for a missing program, 1 for", "the-list")
        .endsWith("apt-get install extra qemu-utils; micromamba install seaweedfs");
  }
}
