package io.sandrift.server.monitoring.starvation;

import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.monitoring.starvation.StarvationReading.Paging;
import io.sandrift.server.monitoring.starvation.StarvationReading.Stalls;
import io.sandrift.server.monitoring.starvation.StarvationReading.Throttling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads Linux's counters about this process from /proc and from its cgroups, of version 1 or 2. A
 * counter that can't be read is 0.
 *
 * @param root the root of the file system
 */
record KernelCounters(Path root) {

  private static final double MICROS_PER_SECOND = 1e6;
  private static final double NANOS_PER_SECOND = 1e9;

  /** USER_HZ, the unit of the times in /proc. */
  private static final double TICKS_PER_SECOND = 100;

  // In /proc/self/stat, these are the 12th, 14th and 15th fields. The 2nd is in parentheses.
  private static final Pattern MAJOR_FAULTS = Pattern.compile("\\) (?:\\S+ ){9}(\\d+)");
  private static final Pattern USER_TICKS = Pattern.compile("\\) (?:\\S+ ){11}(\\d+)");
  private static final Pattern SYSTEM_TICKS = Pattern.compile("\\) (?:\\S+ ){12}(\\d+)");

  private static final Pattern SWAPPED_KIB = Pattern.compile("VmSwap:\\s+(\\d+)");
  private static final Pattern SOME_MICROS = Pattern.compile("some .* total=(\\d+)");
  private static final Pattern FULL_MICROS = Pattern.compile("full .* total=(\\d+)");
  private static final Pattern THROTTLED_PERIODS = Pattern.compile("nr_throttled (\\d+)");
  private static final Pattern V1_THROTTLED_NANOS = Pattern.compile("throttled_time (\\d+)");
  private static final Pattern V2_THROTTLED_MICROS = Pattern.compile("throttled_usec (\\d+)");
  private static final Pattern LAST_NUMBER = Pattern.compile("(\\d+)\\s*$");

  /** The directories of this process's cgroups; {@code v1} is that of the CPU controller. */
  private record Cgroups(Optional<Path> v1, Path v2) {
    Path cpu() {
      return v1.orElse(v2);
    }
  }

  StarvationReading read(double at, double paused, ProcessorLag.Waits waits) {
    Cgroups own = cgroups();
    String stat = text(root.resolve("proc/self/stat"));
    return new StarvationReading(
        at,
        paused,
        (number(USER_TICKS, stat) + number(SYSTEM_TICKS, stat)) / TICKS_PER_SECOND,
        waits,
        throttling(own.cpu(), mounts(), own.v1().isPresent()),
        stalls(own.v2()),
        new Paging(
            number(MAJOR_FAULTS, stat),
            1024 * number(SWAPPED_KIB, text(root.resolve("proc/self/status")))));
  }

  /**
   * In how many periods this process has reached its cgroup's CPU limit; 0 unless it is the only
   * one in that cgroup.
   */
  long periodsThrottledAlone() {
    Path cgroup = cgroups().cpu();
    return text(cgroup.resolve("cgroup.procs")).lines().count() == 1
        ? number(THROTTLED_PERIODS, text(cgroup.resolve("cpu.stat")))
        : 0;
  }

  /** Read each time, since a process can be moved to another cgroup. */
  private Cgroups cgroups() {
    List<String[]> cgroups =
        text(root.resolve("proc/self/cgroup"))
            .lines()
            .map(line -> line.split(":", 3))
            .filter(fields -> fields.length == 3)
            .toList();
    Path mounts = mounts();
    Optional<Path> v1 =
        cgroup(cgroups, names -> List.of(names.split(",")).contains("cpu"), mounts.resolve("cpu"));
    Path v2 =
        cgroup(cgroups, String::isEmpty, v1.isPresent() ? mounts.resolve("unified") : mounts)
            .orElse(mounts);
    return new Cgroups(v1, v2);
  }

  private Path mounts() {
    return root.resolve("sys/fs/cgroup");
  }

  /** In a container, the mount may be the cgroup itself, whatever path /proc gives. */
  private static Optional<Path> cgroup(
      List<String[]> cgroups, Predicate<String> controllers, Path mount) {
    return cgroups.stream()
        .filter(fields -> controllers.test(fields[1]))
        .findFirst()
        .map(fields -> mount.resolve("." + fields[2]).normalize())
        .map(path -> path.startsWith(mount) && Files.isDirectory(path) ? path : mount);
  }

  /** The limit may be that of a parent, such as a pod or a slice; takes the most throttled. */
  private static Throttling throttling(Path cgroup, Path mounts, boolean isV1) {
    Throttling worst = Throttling.NONE;
    for (Path at = cgroup; at != null && at.startsWith(mounts); at = at.getParent()) {
      String stat = text(at.resolve("cpu.stat"));
      double waited =
          isV1
              ? number(V1_THROTTLED_NANOS, stat) / NANOS_PER_SECOND
              : number(V2_THROTTLED_MICROS, stat) / MICROS_PER_SECOND;
      if (waited > worst.waited()) {
        long periodMicros =
            number(LAST_NUMBER, text(at.resolve(isV1 ? "cpu.cfs_period_us" : "cpu.max")));
        worst =
            new Throttling(
                number(THROTTLED_PERIODS, stat) * periodMicros / MICROS_PER_SECOND, waited);
      }
    }
    return worst;
  }

  private Stalls stalls(Path cgroup) {
    String memory = text(cgroup.resolve("memory.pressure"));
    return new Stalls(
        number(FULL_MICROS, text(cgroup.resolve("cpu.pressure"))) / MICROS_PER_SECOND,
        number(SOME_MICROS, text(root.resolve("proc/pressure/cpu"))) / MICROS_PER_SECOND,
        number(SOME_MICROS, memory.isEmpty() ? text(root.resolve("proc/pressure/memory")) : memory)
            / MICROS_PER_SECOND);
  }

  private static long number(Pattern pattern, String text) {
    Matcher found = pattern.matcher(text);
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException notOnThisSystem) {
      return "";
    }
  }
}
