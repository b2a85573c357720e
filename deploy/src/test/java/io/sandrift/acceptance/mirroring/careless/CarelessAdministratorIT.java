package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.acceptance.mirroring.RunJournal;
import io.sandrift.load.Program;
import io.sandrift.load.Seeded;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets a careless or hostile administrator use the commands of volumes, mirrors and pairs at two
 * sites, while days pass, disks fill, the link fails, and sites return from old images. The check
 * knows three rules:
 *
 * <ol>
 *   <li>{@link KeptDataRule}: what a standby held stays reachable for the promised time.
 *   <li>{@link FailoverRule}: whenever the status is {@code ok}, a forced promotion works.
 *   <li>{@link RecoveryRule}: the commands that the status advises lead back to {@code ok}.
 * </ol>
 *
 * <p>{@code -Dsandrift.careless.steps} sets the number of steps of each seed. A failed seed leaves
 * its steps and logs in {@code target/careless}.
 */
@Tag("D8")
@Tag("long")
class CarelessAdministratorIT {
  private static final int STEPS = Integer.getInteger("sandrift.careless.steps", 48);

  /** Each wait has a deadline of its own. */
  @Seeded(2)
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noCommandBreaksTheThreeRules(long seed, @TempDir Path directory) throws Exception {
    Program.GCC.require();
    RunJournal journal = new RunJournal();
    Violations violations = new Violations(journal);

    try (TwoSites sites = new TwoSites(directory, journal)) {
      Throwable abort = null;
      try {
        new SearchRun(sites, new Random(seed * 0x9E3779B97F4A7C15L), journal, violations)
            .run(STEPS);
      } catch (Exception | AssertionError e) {
        abort = e;
        violations.add("the run has ended early", e.toString());
      }
      String verdict = violations.isEmpty() ? " passed: " : " FAILED after: ";
      System.out.println("seed " + seed + verdict + journal.counts());
      if (!violations.isEmpty()) {
        Path logs = Path.of("target", "careless", "seed-" + seed);
        sites.saveLogs(logs);
        Files.write(logs.resolve("steps.log"), journal.lines());
        throw new AssertionError(violations + "\nThe logs are in " + logs, abort);
      }
    }
  }
}
