package io.sandrift.acceptance.overload;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.acceptance.CpuQuotas;
import io.sandrift.acceptance.LoadSensorOptions;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.load.Seeded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Searches for overloads under which a cluster falls apart instead of slowing down. Each seed draws
 * an {@link OverloadPlan} for real servers with the settings that ship. The check knows nothing of
 * their design:
 *
 * <ul>
 *   <li>No host gets an error or wrong data. No copy is dropped, except at a server that was killed
 *       or paused alone.
 *   <li>All copies are in sync within a minute of the trigger's end, and stay so.
 *   <li>No message blames a part that the test didn't harm.
 * </ul>
 *
 * <p>The hosts' rate is printed, not asserted. A failed seed leaves its logs in {@code
 * target/overload}.
 */
@Tag("S11")
@Tag("long")
class OverloadSearchIT {
  private static final List<String> JVM =
      List.of(LoadSensorOptions.REAL, "-Xmx1g", "-XX:MaxDirectMemorySize=1g");

  /** Keeps the data in memory, since a busy machine's disk may really be slow. */
  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory(Path.of("/dev/shm"), "sandrift-overload");
    }
  }

  @Seeded(4)
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void anOverloadedClusterOnlySlowsDown(
      long seed, @TempDir(factory = InMemory.class) Path directory) throws Exception {
    assumeTrue(CpuQuotas.areAvailable(), "needs root and the cgroup controller cpu");
    OverloadPlan plan = OverloadPlan.draw(seed);
    System.out.println("seed " + seed + " plan: " + plan);
    Findings findings = new Findings();
    Path logs = Path.of("target", "overload", "seed-" + seed);

    try (CpuQuotas quotas = new CpuQuotas();
        RunningCluster cluster = RunningCluster.startWith(JVM, OverloadPlan.SERVERS, directory);
        OverloadRun run = new OverloadRun(plan, seed, cluster, quotas, findings)) {
      String figures = "no figures";
      try {
        figures = run.run(directory);
      } catch (Exception | AssertionError e) {
        e.printStackTrace(System.out);
        findings.add("the run could not be completed", e.toString());
      }
      String verdict = findings.isEmpty() ? "passed" : "FAILED (" + findings.summary() + ")";
      System.out.println("seed " + seed + " " + verdict + ": " + figures);
      if (!findings.isEmpty()) {
        run.saveLogs(logs);
        throw new AssertionError(plan + "\n" + findings + "The logs are in " + logs);
      }
    }
  }
}
