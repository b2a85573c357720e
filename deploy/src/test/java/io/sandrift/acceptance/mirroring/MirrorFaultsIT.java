package io.sandrift.acceptance.mirroring;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.acceptance.CpuQuotas;
import io.sandrift.load.Program;
import io.sandrift.load.Seeded;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mixes the commands of mirroring with faults of the link, the servers and their disks, while hosts
 * keep trying to write at both sites. The check uses only the admin API and iSCSI, and demands:
 *
 * <ol>
 *   <li>Whatever opens at either site equals one moment of the hosts' log, across all volumes, and
 *       is no older than the status said.
 *   <li>Without a forced promotion, the sites never both acknowledge writes, and no switch loses
 *       one.
 *   <li>After a forced promotion, every acknowledged write is in a volume or in a snapshot.
 *   <li>When the faults end, the lag recovers, or the status names a command that recovers it.
 * </ol>
 *
 * <p>{@code -Dsandrift.mirror.seconds} sets how long each seed's faults last. A failed seed leaves
 * its steps and logs in {@code target/mirror-faults}.
 */
@Tag("long")
class MirrorFaultsIT {
  private static final Duration FAULT_TIME =
      Duration.ofSeconds(Long.getLong("sandrift.mirror.seconds", 90));

  /** Each wait has a deadline of its own. */
  @Seeded(2)
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noFaultCostsAWriteOrOpensAnInconsistentCopy(long seed, @TempDir Path directory)
      throws Exception {
    Program.GCC.require();
    FaultPlan plan = FaultPlan.draw(seed);
    assumeTrue(
        !plan.isStarved() || CpuQuotas.areAvailable(), "needs root and the cgroup controller cpu");
    System.out.println("seed " + seed + " plan: " + plan);
    RunJournal journal = new RunJournal();

    try (FaultRun run = new FaultRun(plan, seed, journal)) {
      try {
        run.run(directory, FAULT_TIME);
      } catch (Exception | AssertionError e) {
        journal.fail("the run", e);
      }
      Throwable failure = journal.failure();
      String verdict = failure == null ? " passed: " : " FAILED after: ";
      System.out.println("seed " + seed + verdict + journal.counts());
      if (failure != null) {
        Path logs = Path.of("target", "mirror-faults", "seed-" + seed);
        run.saveLogs(logs);
        throw new AssertionError(failure.getMessage() + "\nThe logs are in " + logs, failure);
      }
    }
  }
}
