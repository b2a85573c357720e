package io.sandrift.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the source files of all Maven modules, for tests that check the project itself. */
public final class Sources {

  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  /** The project's folder, for a test that runs in one of the five top-level modules. */
  private static final Path ROOT = Path.of("..");

  private Sources() {}

  public static List<Path> main() {
    return below("src/main/java");
  }

  public static List<Path> tests() {
    return below("src/test/java");
  }

  private static List<Path> below(String folder) {
    List<Path> sources = new ArrayList<>();
    try {
      String pom = Files.readString(ROOT.resolve("pom.xml"));
      for (String module : MODULE.matcher(pom).results().map(found -> found.group(1)).toList()) {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve(folder))) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sources;
  }
}
