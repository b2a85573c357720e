package io.sandrift.acceptance.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The manual's page docs/tasks/mirroring-platforms.md: its commands, and what it presupposes. */
final class PlatformsPage {

  /** A command continues on the lines that are indented further. */
  private static final Pattern COMMAND = Pattern.compile("(?m)^ {4}(\\S*[#$]) (.*(?:\n {5}.*)*)");

  private PlatformsPage() {}

  record Step(String prompt, String command) {}

  static void pair(RunningCluster east, RunningCluster west) {
    String token =
        Sandrift.runHere(east.liveAdmin(), 0, "mirror token").lines().findFirst().orElseThrow();
    Sandrift.runHere(west.liveAdmin(), 0, "mirror pair east " + token + " --as west");
  }

  static List<Step> steps(String heading) throws IOException {
    String page = Files.readString(Path.of("..", "docs", "tasks", "mirroring-platforms.md"));
    List<Step> steps =
        Pattern.compile("(?m)^#+ ")
            .splitAsStream(page)
            .filter(section -> section.startsWith(heading + "\n"))
            .flatMap(section -> COMMAND.matcher(section).results())
            .map(found -> new Step(found.group(1), found.group(2)))
            .toList();
    assertThat(steps).as(heading).isNotEmpty();
    return steps;
  }
}
