package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code bench/real-size} with all its 100 TiB and twelve disks, and few data. Whatever grows
 * with the size of a volume, and not with its data, then fills the heap or reads too much.
 */
@Tag("S12")
@Tag("long")
class RealSizeIT {
  private static final Pattern STEP =
      Pattern.compile("(?m)^\\| (.+) \\| [0-9.]+ \\| (\\d+) \\| (\\d+) \\|$");
  private static final int STEPS = 14;
  private static final int BLOCKS = 100;

  /** Both copies of each block's stripe unit, twice, and the classes of a server that starts. */
  private static final int MAX_MIB_READ = 4 * BLOCKS + 200;

  /** After a crash, each of twelve disks reads its whole write log, to find damage in it. */
  private static final int MIB_OF_WRITE_LOGS = 12 * 65;

  private static final int MAX_MIB_OF_HEAP = 96;

  @TempDir Path directory;

  @Test
  void noStepInALargeServersLifeCostsMoreThanItsData() throws Exception {
    String table =
        Tool.run(
                Duration.ofMinutes(16),
                "env",
                "TMPDIR=" + directory,
                "BLOCKS=" + BLOCKS,
                "VOLUMES=4",
                "SNAPSHOTS=2",
                "WAIT_SECONDS=240",
                "SANDRIFT=" + ClassArchive.launcher(),
                "SANDRIFT_JAVA_OPTS=-Xmx192m",
                "timeout", // lets it end its servers
                "15m",
                "bench/real-size",
                "1")
            .expectSuccess()
            .output();
    System.out.println(table);

    List<MatchResult> steps = STEP.matcher(table).results().toList();
    assertThat(steps).as(table).hasSize(STEPS);
    for (MatchResult step : steps) {
      boolean isCrash =
          step.group(1).startsWith("kill -9") || step.group(1).startsWith("power cut");
      assertThat(Long.parseLong(step.group(2)))
          .as("MiB read to %s, in%s", step.group(1), table)
          .isLessThan(MAX_MIB_READ + (isCrash ? MIB_OF_WRITE_LOGS : 0));
      assertThat(Long.parseLong(step.group(3)))
          .as("MiB of heap to %s, in%s", step.group(1), table)
          .isLessThan(MAX_MIB_OF_HEAP);
    }
  }
}
