package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the commands that docs/tasks/mirroring.md tells people to type at the two sites. */
final class MirroringPage {

  private static final Pattern COMMAND = Pattern.compile(" +(east|west)# sandrift (.*)");

  /** A line of a block of code that is no command. */
  private static final Pattern OUTPUT = Pattern.compile(" {4,}(?![a-z]+# )\\S.*|");

  private static final String CONSENT = "[y/N] y";

  private MirroringPage() {}

  /**
   * @param command without the program's name; with {@code --yes} if the page answers a question
   * @param output the lines that the page shows after it
   */
  record Step(String site, String command, List<String> output) {}

  /** The commands of a section, without those of its subsections. */
  static List<Step> steps(String heading) throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("..", "docs", "tasks", "mirroring.md")).stream()
            .dropWhile(line -> !line.matches("#+ " + heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .toList();
    List<Step> steps = new ArrayList<>();
    for (int index = 0; index < lines.size(); index++) {
      Matcher command = COMMAND.matcher(lines.get(index));
      if (command.matches()) {
        List<String> output =
            lines.stream().skip(index + 1L).takeWhile(OUTPUT.asMatchPredicate()).toList();
        boolean isAsked = output.stream().anyMatch(line -> line.endsWith(CONSENT));
        steps.add(
            new Step(
                command.group(1),
                command.group(2) + (isAsked ? " --yes" : ""),
                output.stream()
                    .filter(
                        line -> !line.isBlank() && !line.endsWith(CONSENT) && !line.contains("…"))
                    .toList()));
      }
    }
    assertThat(steps).as(heading).isNotEmpty();
    return steps;
  }

  /** A line without what differs between runs: times, sizes, addresses and column widths. */
  static String generalized(String line) {
    return line.strip().replaceAll("\\S*\\d\\S*", "N").replaceAll(" +", " ");
  }
}
