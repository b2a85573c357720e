package io.sandrift.server.monitoring.starvation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("D7")
@Timeout(30)
class ThreadPrioritiesTest {
  private static final Path THIS_THREAD = Path.of("/proc/thread-self");

  @TempDir Path root;

  @Test
  void leasesGoFirstAndTheCompilersLastInAThrottledServer() throws IOException {
    assertThat(lowered(15, "7\n")).isEqualTo(Map.of(9, 15, 10, 15, 11, 5));
  }

  @Test
  void nothingIsLoweredForAnEarlierOrBriefThrottling() throws IOException {
    assertThat(lowered(2, "7\n")).isEmpty();
  }

  @Test
  void nothingIsLoweredBesideAnotherProgram() throws IOException {
    assertThat(lowered(15, "7\n20\n")).isEmpty();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theKernelLowersOneThread() throws Exception {
    int before = nice();
    try (Worker other = new Worker("lowered")) {
      String id = other.submit(() -> String.valueOf(THIS_THREAD.toRealPath().getFileName())).get();

      ThreadPriorities.renice(Integer.parseInt(id), 10);

      assertThat(other.submit(ThreadPrioritiesTest::nice).get())
          .isEqualTo(Math.min(19, before + 10));
      assertThat(nice()).isEqualTo(before);
    }
  }

  /** The 19th field; the 2nd is in parentheses. */
  private static int nice() throws IOException {
    String stat = Files.readString(THIS_THREAD.resolve("stat"));
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
  }

  private Map<Integer, Integer> lowered(int throttledPeriods, String processes) throws IOException {
    write("proc/self/cgroup", "0::/server\n");
    write("sys/fs/cgroup/server/cpu.stat", "nr_throttled 100\n");
    write("sys/fs/cgroup/server/cgroup.procs", processes);
    write("proc/self/task/8/comm", "peer-replicas-1\n");
    write("proc/self/task/11/comm", "volume-opening-\n");
    write("proc/self/task/12/comm", "watch-peer-repl\n");
    write("proc/self/task/9/comm", "C1 CompilerThre\n");
    write("proc/self/task/10/comm", "C2 CompilerThre\n");
    Map<Integer, Integer> lowered = new HashMap<>();
    ThreadPriorities priorities = new ThreadPriorities(root, lowered::put);
    assertThat(priorities.lowerIfThrottled(true)).isFalse();
    write("sys/fs/cgroup/server/cpu.stat", "nr_throttled " + (100 + throttledPeriods) + "\n");

    boolean isDone = priorities.lowerIfThrottled(true);
    assertThat(isDone).isEqualTo(!lowered.isEmpty());
    return lowered;
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }
}
