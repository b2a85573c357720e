package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreflightTest {

  @TempDir Path root;

  @Test
  void aMachineThatMeetsTheRequirementsGetsNoWarning() {
    assertThat(Preflight.warnings(false, 7600L << 20, false, false)).isEmpty();
  }

  @Test
  void eachWarningHasItsRemedy() {
    assertThat(String.join(" ", Preflight.warnings(false, 2L << 30, true, true)))
        .contains("give it 8 GiB", "set-ntp", "ufw allow");
  }

  @Test
  void aWitnessNeedsLittleMemory() {
    assertThat(Preflight.warnings(true, 2L << 30, false, false)).isEmpty();
  }

  @Test
  void swapWithoutTheMemoryControllerGetsAWarning() throws IOException {
    machine("/var/swap file 524284 0 -2\n", "cpuset cpu io pids\n");

    assertThat(Preflight.swapWarning(root).orElseThrow()).contains("cgroup_enable=memory");
  }

  @Test
  void swapWithCgroupsOfVersionOneGetsAWarning() throws IOException {
    machine("/dev/dm-1 partition 524284 0 -2\n", "");
    Files.delete(root.resolve("sys/fs/cgroup/cgroup.controllers"));

    assertThat(Preflight.swapWarning(root)).isPresent();
  }

  @Test
  void swapThatTheUnitsCanForbidGetsNoWarning() throws IOException {
    machine("/var/swap file 524284 0 -2\n", "cpuset cpu io memory pids\n");

    assertThat(Preflight.swapWarning(root)).isEmpty();
  }

  @Test
  void aMachineWithoutSwapNeedsNoMemoryController() throws IOException {
    machine("", "cpu\n");

    assertThat(Preflight.swapWarning(root)).isEmpty();
  }

  private void machine(String swaps, String controllers) throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("proc")).resolve("swaps"),
        "Filename Type Size Used Priority\n" + swaps);
    Files.writeString(
        Files.createDirectories(root.resolve("sys/fs/cgroup")).resolve("cgroup.controllers"),
        controllers);
  }
}
