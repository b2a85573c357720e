package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the table of limits in the manual with the tests that are marked {@link AtLimit}. */
class LimitsPageTest {

  private static final Path PAGE = Path.of("../docs/evaluate/limits.md");
  private static final Pattern ANNOTATION =
      Pattern.compile("(?m)^ *@AtLimit\\(((?:\"[^\"]*\"|[^\")])*+)\\)");
  private static final Pattern TEXT = Pattern.compile("\"([^\"]*)\"");

  @Test
  void eachLimitHasATestAndEachSuchTestALimit() throws IOException {
    assertThat(testedLimits())
        .as("the texts of all @AtLimit, and the first column of the table \"Numbers\" in " + PAGE)
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(statedLimits());
  }

  private static List<String> statedLimits() throws IOException {
    return Files.readAllLines(PAGE).stream()
        .dropWhile(line -> !line.equals("## Numbers"))
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .skip(2)
        .map(row -> row.split("\\|")[1].replaceAll("]\\([^)]*\\)|[\\[`]", "").strip())
        .toList();
  }

  private static Set<String> testedLimits() throws IOException {
    Set<String> limits = new TreeSet<>();
    for (Path file : Sources.tests()) {
      ANNOTATION
          .matcher(Files.readString(file))
          .results()
          .flatMap(annotation -> TEXT.matcher(annotation.group(1)).results())
          .forEach(text -> limits.add(text.group(1)));
    }
    return limits;
  }
}
