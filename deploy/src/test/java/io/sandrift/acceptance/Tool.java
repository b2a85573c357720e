package io.sandrift.acceptance;

import static org.junit.jupiter.api.Assertions.fail;

import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Runs external programs for tests. A program that a base system lacks is only found after {@link
 * Program#require}.
 */
public final class Tool {

  /** A program's output (both streams) and its exit code. */
  public record Result(int exitCode, String output) {

    /** The result itself, after making sure that the program succeeded. */
    public Result expectSuccess() {
      if (exitCode != 0) {
        fail("exit code " + exitCode + ":\n" + output);
      }
      return this;
    }
  }

  private Tool() {}

  /** Builds a library for LD_PRELOAD from its source in {@code src/test/c}. */
  public static Path compileLibrary(String name, Path directory) throws Exception {
    Program.GCC.require();
    Path library = directory.resolve(name + ".so");
    run(
            Duration.ofMinutes(2),
            "gcc",
            "-shared",
            "-fPIC",
            "-o",
            library.toString(),
            "src/test/c/" + name + ".c",
            "-ldl")
        .expectSuccess();
    return library;
  }

  /** Runs a program to its end, or kills it and fails the test at the deadline. */
  public static Result run(Duration deadline, String... command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("tool", ".out");
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .redirectOutput(output.toFile())
              .start();
      if (!process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly();
        fail(String.join(" ", command) + " did not end within " + deadline + ":\n" + read(output));
      }
      return new Result(process.exitValue(), read(output));
    } finally {
      Files.deleteIfExists(output);
    }
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
