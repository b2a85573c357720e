package io.sandrift.deploy.local;

import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs ZooKeeper and the server as detached background processes, when no systemd units are used.
 * They run as the owner of {@code cluster.dir}, which also holds their logs and pid files. Nothing
 * restarts them.
 */
final class BackgroundServices implements Services {

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  /** The shell's process id stays that of the service, whatever becomes of this command. */
  private static final String DETACHED = "umask 077; echo $$ >\"$0\"; exec \"$@\" </dev/null";

  private final ClusterDirectory directory;
  private final Optional<Path> config;
  private final Map<Service, Process> started = new EnumMap<>(Service.class);

  BackgroundServices(ClusterDirectory directory, Optional<Path> config) {
    this.directory = directory;
    this.config = config;
  }

  @Override
  public void start(Service service) throws IOException {
    if (process(service).isPresent()) {
      return;
    }
    Path log = file(service, ".log");
    if (!Files.isRegularFile(log, LinkOption.NOFOLLOW_LINKS)) {
      directory.write(log, "");
    }
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(asOwner(service));
    command.addAll(List.of("sh", "-c", DETACHED, file(service, ".pid").toString()));
    command.addAll(launcher());
    command.addAll(arguments(service));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    if (!asOwner(service).isEmpty()) {
      builder.directory(directory.path().toFile());
    }
    builder.environment().remove("SANDRIFT_TOKEN");
    started.put(service, builder.start());
  }

  private List<String> asOwner(Service service) throws IOException {
    PosixFileAttributes found = Files.readAttributes(directory.path(), PosixFileAttributes.class);
    String owner = found.owner().getName();
    if (owner.equals(System.getProperty("user.name"))) {
      return List.of();
    }
    // The server needs them for the group portal.
    String capabilities = service == Service.SERVER ? "+net_admin,+net_raw" : "-all";
    return List.of(
        "setpriv",
        "--reuid=" + owner,
        "--regid=" + found.group().getName(),
        "--clear-groups",
        "--inh-caps=" + capabilities,
        "--ambient-caps=" + capabilities);
  }

  private static List<String> launcher() {
    String script = System.getProperty("sandrift.launcher");
    return script != null
        ? List.of(script)
        : List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "io.sandrift.deploy.Sandrift");
  }

  private List<String> arguments(Service service) {
    List<String> arguments =
        new ArrayList<>(List.of(service.command(), "--cluster-dir", directory.path().toString()));
    config.ifPresent(file -> arguments.addAll(List.of("--config", file.toString())));
    return arguments;
  }

  /** The process id may have gone to another program since. */
  private Optional<ProcessHandle> process(Service service) {
    try {
      long id = Long.parseLong(Files.readString(file(service, ".pid")).strip());
      byte[] line = Files.readAllBytes(Path.of("/proc", Long.toString(id), "cmdline"));
      return new String(line, StandardCharsets.UTF_8)
              .contains(String.join("\0", arguments(service).subList(0, 3)) + "\0")
          ? ProcessHandle.of(id)
          : Optional.empty();
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  @Override
  public void stop(Service service) throws IOException {
    Optional<ProcessHandle> running = process(service);
    running.ifPresent(ProcessHandle::destroy);
    long end = System.nanoTime() + STOP_TIMEOUT.toNanos();
    while (process(service).isPresent()
        || running.filter(BackgroundServices::isEnding).isPresent()) {
      if (System.nanoTime() - end > 0) {
        throw new IOException("the process in " + file(service, ".pid") + " doesn't stop");
      }
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }

  /** A process loses its command line before its last thread has closed its ports and files. */
  private static boolean isEnding(ProcessHandle process) {
    try {
      String status = Files.readString(Path.of("/proc", Long.toString(process.pid()), "status"));
      return !status.contains("State:\tZ") || !status.contains("Threads:\t1\n");
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public boolean hasEnded(Service service) {
    Process child = started.get(service);
    return (child == null || !child.isAlive()) && process(service).isEmpty();
  }

  @Override
  public String log(Service service) {
    Path log = file(service, ".log");
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      return log + " ends with: " + lines.reduce((earlier, later) -> later).orElse("nothing");
    } catch (IOException | UncheckedIOException e) {
      return "see " + log;
    }
  }

  @Override
  public Optional<String> advice(List<Service> services) {
    return Optional.of(
        "No systemd unit is used, so nothing restarts Sandrift. Have your init system run, as the owner of "
            + directory.path()
            + ":"
            + services.stream()
                .map(service -> "\n  sandrift " + String.join(" ", arguments(service)))
                .collect(Collectors.joining()));
  }

  private Path file(Service service, String suffix) {
    return directory.path().resolve(service.command() + suffix);
  }
}
