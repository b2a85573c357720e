package io.sandrift.acceptance;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the processor time of processes with cgroups, as a container's CPU limit does. The groups
 * have a high weight, so that they get their quota on a busy machine. So has the test's own
 * process, because it runs ZooKeeper and the hosts. For one thread.
 */
public final class CpuQuotas implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final boolean IS_V2 = Files.exists(ROOT.resolve("cgroup.controllers"));
  private static final long PERIOD_MICROS = 100_000;
  private static final long SELF = ProcessHandle.current().pid();

  private final Path home = ownGroup().orElseThrow();
  private final Set<Path> groups = new LinkedHashSet<>();

  public CpuQuotas() throws IOException {
    add("test", SELF);
  }

  /** Whether this process may create groups that have the controller {@code cpu}. */
  public static boolean areAvailable() throws IOException {
    Optional<Path> parent = ownGroup().map(CpuQuotas::parentOfNewGroups).filter(Files::isWritable);
    if (parent.isEmpty() || !IS_V2) {
      return parent.isPresent();
    }
    String controllers = Files.readString(parent.get().resolve("cgroup.subtree_control"));
    return List.of(controllers.strip().split(" ", -1)).contains("cpu");
  }

  /** Moves a process into the group of that name. A new group has no limit. */
  public void add(String name, long pid) throws IOException {
    Path group = Files.createDirectories(group(name));
    groups.add(group);
    // Eight times the default weight.
    Files.writeString(group.resolve(IS_V2 ? "cpu.weight" : "cpu.shares"), IS_V2 ? "800" : "8192");
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
  }

  public void limit(String name, double cores) throws IOException {
    setQuota(group(name), Long.toString(Math.round(cores * PERIOD_MICROS)));
  }

  public void removeLimits() throws IOException {
    for (Path group : groups) {
      setQuota(group, IS_V2 ? "max" : "-1");
    }
  }

  private static void setQuota(Path group, String micros) throws IOException {
    Files.writeString(group.resolve(IS_V2 ? "cpu.max" : "cpu.cfs_quota_us"), micros);
  }

  private Path group(String name) {
    return parentOfNewGroups(home).resolve("sandrift-test-" + SELF + "-" + name);
  }

  /** In cgroup v2, a group that has processes can't pass controllers to its children. */
  private static Path parentOfNewGroups(Path own) {
    return IS_V2 ? ROOT : own;
  }

  private static Optional<Path> ownGroup() throws IOException {
    Path list = Path.of("/proc/self/cgroup");
    if (!Files.exists(list)) {
      return Optional.empty();
    }
    Path mount = IS_V2 ? ROOT : ROOT.resolve("cpu");
    return Files.readAllLines(list).stream()
        .map(line -> line.split(":", 3))
        .filter(fields -> List.of(fields[1].split(",", -1)).contains(IS_V2 ? "" : "cpu"))
        .map(fields -> mount.resolve(fields[2].substring(1)))
        // A container may see its own group as the root.
        .map(group -> Files.isDirectory(group) ? group : mount)
        .findFirst();
  }

  /** Moves the remaining processes back, and removes the groups. */
  @Override
  public void close() throws IOException {
    removeLimits();
    for (Path group : groups) {
      await("the removal of " + group)
          .atMost(Duration.ofSeconds(30))
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(
              () -> {
                for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
                  Files.writeString(home.resolve("cgroup.procs"), pid);
                }
                Files.delete(group);
              });
    }
  }
}
