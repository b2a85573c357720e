package io.sandrift.deploy.demo;

import io.sandrift.load.json.Json;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.mirroring.MirrorCommand;
import io.sandrift.volume.cli.snapshot.SnapshotCommand;
import io.sandrift.volume.cli.volume.VolumeCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Arrays;
import picocli.CommandLine;

/**
 * One site of {@code demo --two-sites}: a cluster of one server with its own ZooKeeper. The scene
 * administers it with the real commands, and shows them, so that the user can repeat each step.
 */
record DemoSite(
    String name, DemoServer server, HostPort portal, HostPort admin, Narrator narrator) {

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(90);

  /** Longer words are tokens, which would fill the screen. */
  private static final int MAX_SHOWN_WORD = 60;

  void awaitReady() throws IOException, InterruptedException {
    server.awaitReady(READY_TIMEOUT, narrator::detail);
  }

  /** The site's line in the banner. */
  String line() {
    return Banner.line(
        name,
        "pid %d  portal %s, dashboard http://%s/#/mirrors"
            .formatted(server.process().pid(), portal, admin));
  }

  String url(String volume) {
    return Banner.url(portal.toString(), new VolumeName(volume));
  }

  AdminRequests requests() {
    return new AdminRequests(admin);
  }

  /** Shows a command with its output, and runs it. A token is left out, as people paste it. */
  void show(String command) throws IOException {
    narrator.detail(name + "# sandrift " + command.replaceAll(" \\S{" + MAX_SHOWN_WORD + ",}", ""));
    narrator.detail(run(command).indent(2).stripTrailing());
  }

  /** Runs a command of the group {@code mirror}, {@code volume} or {@code snapshot}. */
  String run(String command) throws IOException {
    String[] words = (command + " --admin " + admin).split(" ", -1);
    Object group =
        switch (words[0]) {
          case "mirror" -> new MirrorCommand();
          case "volume" -> new VolumeCommand();
          default -> new SnapshotCommand();
        };
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    int exitCode =
        new CommandLine(group)
            .setExecutionExceptionHandler(CommandFailure.handler())
            .setOut(both)
            .setErr(both)
            .execute(Arrays.copyOfRange(words, 1, words.length));
    if (exitCode != ExitCode.OK) {
      throw new IOException(
          "'%s %s' has failed at %s: %s"
              .formatted(words[0], words[1], name, output.toString().strip()));
    }
    return output.toString();
  }

  /** Runs a command, and returns its result. */
  <T extends Record> T query(String command, Class<T> type) throws IOException {
    return AnswerJson.read(Json.MAPPER.readTree(run(command + " -o json")), type);
  }
}
