package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The {@code sandrift} command, as a process of its own or inside the test. */
public final class Sandrift {

  public static final Duration DEADLINE = Duration.ofSeconds(90);

  private Sandrift() {}

  /** Runs a command to its end, as a process. */
  public static Tool.Result run(String... arguments) throws Exception {
    return Tool.run(DEADLINE, command(arguments).toArray(new String[0]));
  }

  /** Runs a command in this process, which saves a start of Java, and returns all its output. */
  public static String runHere(String admin, int exitCode, String command) {
    return runHere(admin, exitCode, List.of(command.split(" ", -1)));
  }

  /** The same, for arguments that may hold spaces. */
  public static String runHere(String admin, int exitCode, List<String> arguments) {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of("--admin", admin));
    Tool.Result result = execute(all.toArray(new String[0]));
    assertThat(result.exitCode())
        .as("%s:%n%s", String.join(" ", arguments), result.output())
        .isEqualTo(exitCode);
    return result.output();
  }

  /** As {@link #run}, in this process. For tests that aren't about the command's own process. */
  public static Tool.Result call(String... arguments) {
    return assertTimeoutPreemptively(DEADLINE, () -> execute(arguments));
  }

  public static Tool.Result execute(String... arguments) {
    StringWriter said = new StringWriter();
    PrintWriter both = new PrintWriter(said);
    int exitCode =
        io.sandrift.deploy.Sandrift.commandLineFor(arguments[0], Map.of())
            .setOut(both)
            .setErr(both)
            .execute(arguments);
    return new Tool.Result(exitCode, said.toString());
  }

  /** Starts a command; what it prints is thrown away. */
  public static Process start(String... arguments) throws Exception {
    return new ProcessBuilder(command(arguments))
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** The command line of a command. */
  public static List<String> command(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(ClassArchive.JAVA);
    command.add("-Dsandrift.log=WARN");
    command.addAll(ClassArchive.options());
    command.add("io.sandrift.deploy.Sandrift");
    command.addAll(List.of(arguments));
    return command;
  }
}
