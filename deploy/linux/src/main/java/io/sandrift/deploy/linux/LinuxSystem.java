package io.sandrift.deploy.linux;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs programs and reads files on this Linux machine, for the code that manages its disks, mounts
 * and iSCSI logins. Tests replace it by another {@link Host}.
 *
 * <p>The CSI driver runs in a container, but clients such as {@code iscsiadm} must run where their
 * daemon does. So from a container, this class finds the daemon in the PID namespace that it shares
 * with the machine, and enters the daemon's other namespaces.
 */
public final class LinuxSystem implements Host {

  private static final List<String> PROGRAM_DIRECTORIES =
      List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

  /** The index of that field in /proc/PID/stat, which begins with id, name and state. */
  private static final int START_TIME = 21;

  private final boolean isInContainer;

  /**
   * Caches the daemon's pid: every disk lookup needs iscsid's root directory, and a node has
   * thousands of processes.
   */
  private volatile String lastAsked = "1";

  /** As the CSI driver sees it, from its container. */
  public LinuxSystem() {
    this(true);
  }

  private LinuxSystem(boolean isInContainer) {
    this.isInContainer = isInContainer;
  }

  /** As a command on the machine itself sees it, which enters no other process's namespaces. */
  public static LinuxSystem direct() {
    return new LinuxSystem(false);
  }

  /** The output goes to files, so that a program which hangs in the kernel holds no thread. */
  @Override
  public Result run(Duration limit, List<String> command) {
    return run(command.get(0), limit, command);
  }

  private static Result run(String name, Duration limit, List<String> command) {
    try {
      Path output = Files.createTempFile("sandrift-csi", ".out");
      Path errors = Files.createTempFile("sandrift-csi", ".err");
      try {
        ProcessBuilder builder =
            new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        process.getOutputStream().close();
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
          process.destroyForcibly();
          throw HostFailure.temporary(
              name
                  + " has not finished in "
                  + limit.toSeconds()
                  + " s; check that the node reaches the Sandrift servers");
        }
        return new Result(process.exitValue(), text(output), text(errors));
      } finally {
        Files.delete(output);
        Files.delete(errors);
      }
    } catch (IOException e) {
      throw HostFailure.permanent(name + " can't be run: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw HostFailure.temporary("the driver is stopping");
    }
  }

  /**
   * A daemon that starts on demand may not run yet; its client then runs beside the first process.
   */
  @Override
  public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
    if (!isInContainer) {
      // env ends with 127 if there is no such program.
      return run(command.get(0), limit, Stream.concat(Stream.of("env"), command.stream()).toList());
    }
    String pid = oldest(daemon).orElse("1");
    Optional<String> program =
        PROGRAM_DIRECTORIES.stream()
            .map(directory -> directory + "/" + command.get(0))
            .filter(
                path ->
                    Files.exists(
                        Path.of("/proc/" + pid + "/root" + path), LinkOption.NOFOLLOW_LINKS))
            .findFirst();
    if (program.isEmpty()) {
      return new Result(
          127,
          "",
          "the node has no "
              + command.get(0)
              + "; install it there, and give the driver's pod hostPID");
    }
    // dmsetup waits for udev on a semaphore, which is in the IPC namespace of the node.
    List<String> entering =
        new ArrayList<>(
            List.of("nsenter", "--target", pid, "--mount", "--net", "--ipc", "--", program.get()));
    entering.addAll(command.subList(1, command.size()));
    return run(command.get(0), limit, entering);
  }

  @Override
  public Path rootOf(String daemon) {
    if (!isInContainer) {
      return Path.of("/");
    }
    String pid = oldest(daemon, List.of(lastAsked)).or(() -> oldest(daemon)).orElse("1");
    lastAsked = pid;
    return Path.of("/proc", pid, "root");
  }

  /** The id of the oldest process of a name. The clients of multipathd have their daemon's name. */
  private Optional<String> oldest(String name) {
    return oldest(name, list("/proc"));
  }

  private Optional<String> oldest(String name, List<String> pids) {
    return pids.stream()
        .filter(pid -> Character.isDigit(pid.charAt(0)))
        .flatMap(pid -> read("/proc/" + pid + "/stat").stream())
        .map(line -> List.of(line.split(" ")))
        .filter(
            stat ->
                stat.size() > START_TIME
                    && stat.get(1).equals("(" + name + ")")
                    && !stat.get(2).equals("Z"))
        // Any user can give a process that name.
        .filter(stat -> read("/proc/" + stat.get(0) + "/status").orElse("").contains("\nUid:\t0\t"))
        .min(Comparator.comparingLong(stat -> Long.parseLong(stat.get(START_TIME))))
        .map(stat -> stat.get(0));
  }

  /** Files of sysfs and procfs also fail while their device or process goes away. */
  @Override
  public Optional<String> read(String path) {
    try {
      return Optional.of(text(Path.of(path)).strip());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> list(String directory) {
    String[] names = new File(directory).list();
    return names == null ? List.of() : Stream.of(names).sorted().toList();
  }

  private static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
