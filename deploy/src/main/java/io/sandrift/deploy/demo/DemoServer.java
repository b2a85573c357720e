package io.sandrift.deploy.demo;

import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One server of a demo, as a child process. The server stops when its standard input closes, which
 * happens whenever this process ends, for any reason. Safe for all threads.
 */
final class DemoServer {

  private static final int TOLD_LINES = 20;
  private static final Pattern RECOVERY =
      Pattern.compile("sandrift cluster recover --admin [^']+(?=')");

  private final ServerId id;
  private final Path log;
  private final ProcessBuilder builder;
  private Process process;
  private long logBegin;
  private boolean isStopped;
  private @Nullable Duration restartDelay;

  private DemoServer(ServerId id, Path log, ProcessBuilder builder, Process process) {
    this.id = id;
    this.log = log;
    this.builder = builder;
    this.process = process;
  }

  /** Starts the server with this process's Java and Java options, and an empty log. */
  static DemoServer start(
      DemoDirectory directory, int number, List<String> javaOptions, List<String> flags)
      throws IOException {
    String id = DemoDirectory.idOf(number);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> !argument.startsWith("-agentlib") && !argument.startsWith("-javaagent"))
        .forEach(command::add);
    command.addAll(javaOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of("io.sandrift.deploy.Sandrift", "server", "--until-eof"));
    command.addAll(flags);
    Path log = Files.writeString(directory.logOf(number), "");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return new DemoServer(new ServerId(id), log, builder, builder.start());
  }

  ServerId id() {
    return id;
  }

  /** The most recently started process. */
  synchronized Process process() {
    return process;
  }

  /**
   * Kills the process as {@code kill -9} does, and returns it. It will be restarted after the given
   * delay.
   */
  synchronized Process kill(Duration away) {
    restartDelay = away;
    return process.destroyForcibly();
  }

  /** Returns the delay before the exited process is restarted. */
  synchronized Duration takeRestartDelay(Duration usual) {
    Duration away = Objects.requireNonNullElse(restartDelay, usual);
    restartDelay = null;
    return away;
  }

  /** Whether its latest process has printed its banner. */
  boolean isReady() throws IOException {
    return logText().contains("'" + id + "' is ready");
  }

  /** Call after the process has exited. Does nothing after {@link #stop}. */
  synchronized void startAgain() throws IOException {
    if (!isStopped) {
      logBegin = log.toFile().length();
      process = builder.start();
    }
  }

  /**
   * Waits for the server's banner. If the catalog is lost, tells the user, and waits without a
   * limit.
   *
   * @throws IOException with the end of the server's log, if no banner appears
   */
  void awaitReady(Duration limit, Consumer<String> tell) throws IOException, InterruptedException {
    Polling.Condition isOver = () -> !process().isAlive() || isReady();
    boolean isInTime =
        Polling.within(limit, () -> isOver.holds() || RECOVERY.matcher(logText()).find());
    Matcher advice = RECOVERY.matcher(logText());
    if (advice.find() && !isOver.holds()) {
      tell.accept(
          id
              + " waits, because ZooKeeper's catalog is lost or older than the data. The demo continues once you have run this in another terminal:\n  "
              + advice.group());
      isInTime = Polling.within(Duration.ofNanos(Long.MAX_VALUE), isOver);
    }
    if (!isInTime || !process().isAlive()) {
      List<String> lines = logText().lines().toList();
      throw new IOException(
          "server '"
              + id
              + (isInTime
                  ? "' didn't start; "
                  : "' wasn't ready within " + limit.toSeconds() + " s; ")
              + log
              + " ends:\n"
              + String.join(
                  "\n", lines.subList(Math.max(0, lines.size() - TOLD_LINES), lines.size())));
    }
  }

  /**
   * Asks the server to stop for good, and kills it after the limit. Completes when the process has
   * ended.
   */
  synchronized CompletableFuture<Process> stop(Duration limit) {
    isStopped = true;
    process.destroy();
    return process
        .onExit()
        .completeOnTimeout(process, limit.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(asked -> asked.destroyForcibly().onExit());
  }

  private synchronized String logText() throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(logBegin);
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
