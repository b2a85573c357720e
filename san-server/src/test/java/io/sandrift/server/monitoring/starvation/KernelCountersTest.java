package io.sandrift.server.monitoring.starvation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.task.ProcessorLag.Waits;
import io.sandrift.server.monitoring.starvation.StarvationReading.Paging;
import io.sandrift.server.monitoring.starvation.StarvationReading.Stalls;
import io.sandrift.server.monitoring.starvation.StarvationReading.Throttling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class KernelCountersTest {

  @TempDir Path root;

  @Test
  void aSystemWithoutTheFilesReportsNothing() {
    assertThat(read())
        .isEqualTo(
            new StarvationReading(0, 0, 0, Waits.NONE, Throttling.NONE, Stalls.NONE, Paging.NONE));
  }

  @Test
  void theProcessHasItsTimeItsFaultsAndItsSwap() throws IOException {
    write("proc/self/stat", "7 (java) S 1 7 7 0 -1 4194304 900 0 42 0 250 50 0 0 20 0 61");
    write("proc/self/status", "VmRSS:\t 900 kB\nVmSwap:\t      16 kB\n");

    assertThat(read().used()).isEqualTo(3);
    assertThat(read().paging()).isEqualTo(new Paging(42, 16 << 10));
  }

  @Test
  void aContainerWithVersionOneSeesItsCgroupAsTheMount() throws IOException {
    write("proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/docker/1\n");
    write("sys/fs/cgroup/cpu/cpu.stat", "nr_throttled 30\nthrottled_time 2000000000\n");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");

    assertThat(read().throttling()).isEqualTo(new Throttling(3, 2));
  }

  @Test
  void theLimitOfAParentInVersionTwoCounts() throws IOException {
    write("proc/self/cgroup", "0::/pod/server\n");
    write("sys/fs/cgroup/pod/server/cpu.stat", "nr_throttled 0\nthrottled_usec 0\n");
    write("sys/fs/cgroup/pod/cpu.stat", "nr_throttled 300\nthrottled_usec 2000000\n");
    write("sys/fs/cgroup/pod/cpu.max", "400 10000\n");

    assertThat(read().throttling()).isEqualTo(new Throttling(3, 2));
  }

  @Test
  void pressureComesFromTheCgroupAndFromTheMachine() throws IOException {
    write("proc/self/cgroup", "0::/server\n");
    write("sys/fs/cgroup/server/cpu.pressure", pressure(2, 1));
    write("proc/pressure/cpu", pressure(5, 0));
    write("proc/pressure/memory", pressure(4, 3));

    assertThat(read().stalls()).isEqualTo(new Stalls(1, 5, 4));
  }

  private static String pressure(int someSeconds, int fullSeconds) {
    return "some avg10=1.00 total=%d000000\nfull avg10=0.00 total=%d000000\n"
        .formatted(someSeconds, fullSeconds);
  }

  private StarvationReading read() {
    return new KernelCounters(root).read(0, 0, Waits.NONE);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }
}
