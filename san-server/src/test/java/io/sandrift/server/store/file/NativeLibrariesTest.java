package io.sandrift.server.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A store that runs from plain jars. Each test needs a new process: a library is loaded once. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
class NativeLibrariesTest {

  @TempDir Path directory;

  @Test
  void librariesComeThroughTheTemporaryDirectoryAndLeaveNothingThere() throws Exception {
    Path temporary = Files.createDirectory(directory.resolve("tmp")).toRealPath();

    List<String> mapped = openStore(temporary);

    assertThat(mapped)
        .anyMatch(line -> line.contains(temporary + "/") && line.contains("librocksdbjni"))
        .anyMatch(line -> line.contains(temporary + "/jna"))
        .noneMatch(line -> line.contains(" r-xp ") && line.contains("/data/"));
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void aMissingTemporaryDirectoryIsNamed() throws Exception {
    Path missing = directory.resolve("missing");

    assertThat(openStore(missing))
        .anyMatch(line -> line.contains("StoreException") && line.contains("through " + missing));
  }

  private List<String> openStore(Path temporary) throws Exception {
    Path data = directory.resolve("data");
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-Duser.home=" + data,
                "-cp",
                System.getProperty("java.class.path"),
                PrintMappings.class.getName(),
                data.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    return Files.readAllLines(output);
  }

  /** Opens a store, prints the process's mappings, and ends as if it was killed. */
  static final class PrintMappings {
    public static void main(String[] arguments) throws Exception {
      ExtentStore.open(Path.of(arguments[0]), StoreOptions.DEFAULT);
      Files.readAllLines(Path.of("/proc/self/maps")).forEach(System.out::println);
      Runtime.getRuntime().halt(0);
    }
  }
}
