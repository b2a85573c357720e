package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Types the tour of Getting started at a running demo. Like a reader, it fills in the words in
 * capitals from what was printed. Only the ports and the working directory differ from the page.
 */
final class DemoTour implements AutoCloseable {

  private static final String SESSION = "(?m)^(\\S+) +demo +(server-\\d)";

  private final RunningServer demo;
  private final String admin;
  private final Path directory;
  private final List<Process> background = new ArrayList<>();
  private String url = "";
  private String session = "";
  private String other = "";

  /** The demo's data must be at {@code sandrift-data} in the directory. */
  DemoTour(RunningServer demo, String admin, Path directory) {
    this.demo = demo;
    this.admin = admin;
    this.directory = directory;
  }

  void type(String written) throws Exception {
    String line = written.replace("$URL", url).replace("SESSION", session).replace("OTHER", other);
    if (line.startsWith("URL=")) {
      url = line.substring("URL=".length()).replace("127.0.0.1:3260", demo.portal());
    } else if (line.startsWith("sandrift client bench ")) {
      start(line);
      Matcher row = awaitOutput("session list", SESSION);
      session = row.group(1);
      other = row.group(2).equals("server-1") ? "server-2" : "server-1";
    } else if (line.equals("sandrift server … &")) {
      start(find(demo.output(), "sandrift server @.*").group());
      awaitOutput("server list", "server-4");
    } else if (line.startsWith("sandrift ")) {
      List<String> words = new ArrayList<>(List.of(line.split(" +", -1)));
      words.replaceAll(word -> word.endsWith(".export") ? directory + "/" + word : word);
      Sandrift.runHere(admin, 0, words.subList(1, words.size()));
    } else {
      Tool.run(Sandrift.DEADLINE, "sh", "-c", "cd \"$0\" && " + line, directory.toString())
          .expectSuccess();
    }
  }

  private void start(String line) throws IOException {
    String script = "exec \"$@\" " + line.replaceAll("^sandrift | &$", "");
    List<String> shell = new ArrayList<>(List.of("sh", "-c", script, "sh"));
    shell.addAll(Sandrift.command());
    background.add(
        new ProcessBuilder(shell)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(background.size() + ".log").toFile())
            .start());
  }

  private Matcher awaitOutput(String command, String pattern) {
    return find(
        await()
            .atMost(Sandrift.DEADLINE)
            .pollInterval(Duration.ofMillis(500))
            .until(
                () -> Sandrift.runHere(admin, 0, command), Pattern.compile(pattern).asPredicate()),
        pattern);
  }

  private static Matcher find(String text, String pattern) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as("%s in:%n%s", pattern, text).isTrue();
    return matcher;
  }

  @Override
  public void close() {
    background.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
