package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the commands that docs/tutorials/getting-started.md tells people to type. */
final class GettingStarted {

  private GettingStarted() {}

  /** The commands of a section and its subsections, without their prompts. */
  static List<String> commands(String heading) throws IOException {
    List<String> commands =
        Files.readAllLines(Path.of("..", "docs", "tutorials", "getting-started.md")).stream()
            .dropWhile(line -> !line.equals("## " + heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("## "))
            .filter(line -> line.matches(" {4}[a-z]*[$#] .*"))
            .map(line -> line.replaceFirst("^ +\\S+ ", ""))
            .toList();
    assertThat(commands).as(heading).isNotEmpty();
    return commands;
  }
}
