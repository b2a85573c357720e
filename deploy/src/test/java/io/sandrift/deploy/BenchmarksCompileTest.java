package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The benchmarks and examples are in no jar, so only this test notices when a change breaks one.
 */
@Tag("gate")
class BenchmarksCompileTest {

  private static final Path BENCH = Path.of("bench");
  private static final Pattern SOURCE = Pattern.compile("\\b[A-Z]\\w+\\.java\\b");
  private static final Pattern CLASS = Pattern.compile("\\bio\\.sandrift\\.[a-z.]+[A-Z]\\w+");

  @TempDir Path classes;

  @Test
  void theBenchmarksCompileAndTheirScriptsNameWhatExists() throws IOException {
    compile(BENCH);

    List<String> sources = inScripts(SOURCE);
    assertThat(sources)
        .isNotEmpty()
        .allSatisfy(name -> assertThat(BENCH.resolve("lib/" + name)).exists());
    assertThat(inScripts(CLASS))
        .isNotEmpty()
        .map(name -> name.replace('.', '/') + ".class")
        .allMatch(
            file ->
                Files.exists(classes.resolve(file)) || ClassLoader.getSystemResource(file) != null);
  }

  @Test
  void thePathsInTheScriptsExist() throws IOException {
    assertThat(inScripts(Pattern.compile("(?<=deploy/)bench/[\\w./-]*\\w")))
        .isNotEmpty()
        .allSatisfy(path -> assertThat(Path.of(path)).exists());
  }

  @Test
  void theExamplesCompile() throws IOException {
    compile(Path.of("examples"));
  }

  private void compile(Path directory) throws IOException {
    List<String> sources =
        files(directory).stream().map(Path::toString).filter(f -> f.endsWith(".java")).toList();
    assertThat(sources).isNotEmpty();
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8"));
    arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
    arguments.addAll(List.of("-d", classes.toString()));
    arguments.addAll(sources);

    ByteArrayOutputStream messages = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, messages, messages, arguments.toArray(String[]::new));

    assertThat(status).as("%s", messages.toString(StandardCharsets.UTF_8)).isZero();
  }

  private static List<String> inScripts(Pattern pattern) throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : files(BENCH)) {
      if (!file.toString().endsWith(".java")) {
        pattern
            .matcher(Files.readString(file))
            .results()
            .map(MatchResult::group)
            .forEach(found::add);
      }
    }
    return found;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }
}
