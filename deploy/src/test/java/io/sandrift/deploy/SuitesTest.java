package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Tool;
import io.sandrift.load.Sources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks {@code .ci/suites.txt} through the script that reads it, so that no test is forgotten. */
@Tag("gate")
class SuitesTest {
  private static final Pattern TEST_METHOD =
      Pattern.compile(
          "(?m)^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory|Seeded|ArchTest)\\b");

  @Test
  void eachClassWithTestsBelongsToExactlyOneSuite() throws Exception {
    List<String> inSuites = script("for suite in $(suite_names); do suite_classes $suite; done");

    assertThat(inSuites).doesNotHaveDuplicates();
    assertThat(classesWithTests())
        .as("add the class's package to .ci/suites.txt, and end its name with Test or IT")
        .hasSizeGreaterThan(500)
        .isSubsetOf(inSuites);
  }

  @Test
  void aChangeOfTheStoreConcernsTheSuitesThatCutPowerButNotTheDashboard() throws Exception {
    assertThat(concernedBy("san-server/src/main/java/io/sandrift/server/store/sync/Syncer.java"))
        .contains("powercuts", "disks", "failures")
        .doesNotContain("dashboard");
  }

  @Test
  void aChangeOfATestConcernsOnlyItsOwnSuite() throws Exception {
    assertThat(concernedBy("san-server/src/test/java/io/sandrift/server/store/LayersTest.java"))
        .containsExactly("powercuts");
  }

  @Test
  void aChangeThatNoSuiteNamesConcernsAll() throws Exception {
    assertThat(concernedBy("deploy/src/test/java/io/sandrift/acceptance/RunningCluster.java"))
        .containsExactlyInAnyOrderElementsOf(script("suite_names"));
  }

  @Test
  void aChangeOfTheManualNeedsOnlyTheGate() throws Exception {
    assertThat(concernedBy("docs/troubleshooting/support.md")).isEmpty();
  }

  private static List<String> concernedBy(String path) throws Exception {
    return script("echo " + path + " | suites_concerned_by");
  }

  private static List<String> script(String commands) throws Exception {
    Tool.Result result =
        Tool.run(
            Duration.ofMinutes(1),
            "bash",
            "-c",
            "set -euo pipefail; cd ..; source .ci/suites.sh; " + commands);
    result.expectSuccess();
    return result.output().lines().toList();
  }

  private static List<String> classesWithTests() throws Exception {
    List<String> classes = new ArrayList<>();
    for (Path file : Sources.tests()) {
      String source = Files.readString(file);
      if (TEST_METHOD.matcher(source).find() && !source.contains("\npublic @interface ")) {
        classes.add(file.toString().replaceAll(".*/src/test/java/|\\.java$", "").replace('/', '.'));
      }
    }
    return classes;
  }
}
