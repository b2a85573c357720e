package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mixes all features with restarts, old disks and an old catalog, and compares every byte with a
 * model. A seed chooses the steps, but not the servers' timing. A failure prints both.
 */
@Tag("S12")
@Tag("long")
class MixedFeaturesIT {
  private static final int SEEDS = Proofs.sampleOrAll(1, 4);

  /** A cluster often waits for a lease to end, so several run side by side. */
  private static final int CLUSTERS = 4;

  @TempDir private Path directory;

  @Test
  void everyByteIsAsTheModelSays() throws Exception {
    List<Callable<String>> runs =
        Seeds.stream(SEEDS).mapToObj(seed -> (Callable<String>) () -> failureOf(seed)).toList();
    List<String> failures = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(CLUSTERS);
    try {
      for (Future<String> run : threads.invokeAll(runs)) {
        failures.add(run.get());
      }
    } finally {
      threads.shutdownNow();
    }
    failures.removeIf(Objects::isNull);
    Assertions.assertTrue(failures.isEmpty(), () -> String.join("\n\n", failures));
  }

  /** Returns null if the seed passes. */
  private String failureOf(long seed) throws Exception {
    Path own = Files.createDirectory(directory.resolve("seed-" + seed));
    RestorableCluster cluster = new RestorableCluster(own);
    MixedSteps steps = new MixedSteps(seed, cluster, own.resolve("backups"));
    try (cluster) {
      steps.run();
      System.out.println("seed " + seed + " has passed:\n" + steps.story());
      return null;
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      String failure = "%s fails: %s%n%s".formatted(Seeds.options(seed), e, steps.story());
      System.out.println(failure);
      return failure;
    } finally {
      Tool.run(Sandrift.DEADLINE, "rm", "-rf", own.toString());
    }
  }
}
