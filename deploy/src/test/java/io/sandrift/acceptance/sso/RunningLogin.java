package io.sandrift.acceptance.sso;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.load.Ports;
import io.sandrift.volume.api.sso.LoopbackRedirect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A process of {@code sandrift login}, which waits for the test to act as the person. */
final class RunningLogin implements AutoCloseable {
  private static final int PORT = Ports.next();
  private static final Duration SOON = Duration.ofMinutes(3);

  /** What the provider must allow. */
  static final String REDIRECT = LoopbackRedirect.at(PORT);

  private final Process process;
  private final Path output;
  private final Path opened;

  /** Its browser is a script that only records the page. */
  RunningLogin(String admin, Path token, String... options) throws IOException {
    Path directory = Files.createTempDirectory(Files.createDirectories(token.getParent()), "login");
    output = directory.resolve("output");
    opened = Files.createFile(directory.resolve("opened"));
    Path browser = directory.resolve("browser");
    Files.writeString(browser, "#!/bin/sh\necho \"$1\" >'%s'\n".formatted(opened));
    assertThat(browser.toFile().setExecutable(true)).isTrue();
    List<String> command =
        new ArrayList<>(
            Sandrift.command(
                "login", "--admin", admin, "--token-file", token.toString(), "--port", "" + PORT));
    command.addAll(List.of(options));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("BROWSER", browser.toString());
    process = builder.start();
  }

  /** The page that the command has opened in the browser. */
  String page() throws IOException {
    String page = await(opened, "(\\S+)\\n").group(1);
    assertThat(Files.readString(output)).contains("Sign in at " + page);
    return page;
  }

  /** The page and the code of the device flow, as groups 1 and 2. */
  MatchResult pageAndCode() throws IOException {
    return await(output, "Open (\\S+) and enter (\\S+)\\.");
  }

  private MatchResult await(Path file, String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    Awaitility.await()
        .atMost(SOON)
        .until(() -> pattern.matcher(Files.readString(file)).find() || !process.isAlive());
    assertThat(Files.readString(file)).as(Files.readString(output)).containsPattern(pattern);
    return pattern.matcher(Files.readString(file)).results().findFirst().orElseThrow();
  }

  /** Waits for the command to end with this code, and returns its output. */
  String finish(int exitCode) throws Exception {
    assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
        .as(Files.readString(output))
        .isTrue();
    assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
    return Files.readString(output);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
