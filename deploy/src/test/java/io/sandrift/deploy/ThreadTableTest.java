package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the table in docs/contributing/threads.md against the names in the sources. */
class ThreadTableTest {

  /** A call that names a thread. A name that is completed at run time ends with a hyphen. */
  private static final Pattern NAMING =
      Pattern.compile(
          "(?:new Worker|Worker\\.deferrable|Daemons\\.\\w+|ThreadFactory|new CounterSchedule|new Thread| daemon)"
              + "\\(\\s*(?:[\\w:]+,\\s*)?\"([a-z][\\w-]*)\"");

  @Test
  void everyThreadOfAServerHasARow() throws IOException {
    List<Pattern> rows = namesInTheTable();

    assertThat(namesInTheSources())
        .contains("history", "store-sync")
        .filteredOn(name -> rows.stream().noneMatch(row -> row.matcher(name).matches()))
        .as("threads without a row in docs/contributing/threads.md")
        .isEmpty();
  }

  private static List<Pattern> namesInTheTable() throws IOException {
    return Files.readAllLines(Path.of("../docs/contributing/threads.md")).stream()
        .dropWhile(line -> !line.startsWith("| Threads |"))
        .takeWhile(line -> line.startsWith("|"))
        .flatMap(line -> Pattern.compile("`([^`]+)`").matcher(line.split("\\|", -1)[1]).results())
        .map(name -> Pattern.compile(name.group(1).replaceFirst("-?\\*", "(-.*)?")))
        .toList();
  }

  private static Set<String> namesInTheSources() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path file : Sources.main()) {
      if (isOfAServer(file)) {
        NAMING.matcher(Files.readString(file)).results().forEach(at -> names.add(at.group(1)));
      }
    }
    return names;
  }

  private static boolean isOfAServer(Path file) {
    return file.toString().matches(".*/io/sandrift/(server|load|volume(?!/cli/)|deploy/server)/.*");
  }
}
