package io.sandrift.server.drives;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.ResourceLeakDetector;
import io.sandrift.load.Seeds;
import io.sandrift.load.ensemble.FreshZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Runs a {@link Scenario} for each seed. A failure leaves its log in {@code target/drives}. */
@Tag("S12")
@Tag("gate")
class FailingDrivesIT {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  @TempDir(factory = InMemory.class)
  Path directory;

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  private interface Maker {
    Scenario make(ScenarioLog story, Path directory, Random random) throws Exception;
  }

  @Test
  void aDiskLosesOnlyWhatItsDriveDestroys() throws Exception {
    runDisks("disk", Seeds.stream(6), new BusyCompressor(false));
  }

  @Test
  void aCompressingDiskLosesOnlyTheFramesThatItsDriveDestroys() throws Exception {
    BusyCompressor compressor = new BusyCompressor(true);
    runDisks("compressing-disk", Seeds.stream(3), compressor);
    assertThat(compressor.changes()).isPositive();
  }

  @Test
  void aClusterLosesNothingThatASoundDriveHas() throws Exception {
    runClusters("cluster", Seeds.stream(6), new BusyCompressor(false));
  }

  @Test
  void aCompressingClusterLosesNothingThatASoundDriveHas() throws Exception {
    BusyCompressor compressor = new BusyCompressor(true);
    runClusters("compressing-cluster", Seeds.stream(3), compressor);
    assertThat(compressor.changes()).isPositive();
  }

  private void runDisks(String kind, LongStream seeds, BusyCompressor compressor) throws Exception {
    runAll(
        kind, seeds, 3, (story, its, random) -> new DiskScenario(story, its, random, compressor));
  }

  /** These mostly wait for leases, so more of them run at once. */
  private void runClusters(String kind, LongStream seeds, BusyCompressor compressor)
      throws Exception {
    runAll(
        kind,
        seeds,
        10,
        (story, its, random) -> {
          String root = zookeeper.create().forPath("/" + its.getFileName());
          return new ClusterScenario(
              new SimulatedSite(story, ENSEMBLE.connectString() + root, its, random, compressor),
              random);
        });
  }

  private void runAll(String kind, LongStream seeds, int atOnce, Maker maker) throws Exception {
    ResourceLeakDetector.Level leaks = ResourceLeakDetector.getLevel();
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // a crash releases nothing
    Runnable giveLogsBack = ScenarioLog.takeLogs();
    ExecutorService threads = Executors.newFixedThreadPool(atOnce);
    try {
      List<? extends Future<?>> runs =
          seeds.mapToObj(seed -> threads.submit(() -> run(kind, seed, maker))).toList();
      for (Future<?> run : runs) {
        run.get();
      }
    } finally {
      threads.shutdownNow();
      giveLogsBack.run();
      ResourceLeakDetector.setLevel(leaks);
    }

    assertThat(failures).isEmpty();
    assertThat(faults).isNotEmpty();
  }

  private Void run(String kind, long seed, Maker maker) throws Exception {
    if (!failures.isEmpty()) {
      return null;
    }
    String name = kind + "-" + seed;
    ScenarioLog story = new ScenarioLog();
    Random random = new Random(new SplittableRandom(seed).nextLong());
    try (Scenario scenario =
        maker.make(story, Files.createDirectory(directory.resolve(name)), random)) {
      scenario.run();
    } catch (RuntimeException | AssertionError e) {
      Path file = Files.createDirectories(Path.of("target", "drives")).resolve(name + ".txt");
      story.tell(e);
      Files.writeString(file, story.toString());
      failures.add(Seeds.options(seed) + " fails: " + e.getMessage() + "; see " + file);
    }
    synchronized (faults) {
      story.faults().forEach(fault -> faults.merge(fault, 1, Integer::sum));
      int count = faults.values().stream().mapToInt(Integer::intValue).sum();
      System.out.println(count + " faults after " + name + ": " + faults);
    }
    return null;
  }

  /** RocksDB's syncs would otherwise take most of the time. */
  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      Path memory = Path.of("/dev/shm");
      return memory.toFile().getUsableSpace() > 1 << 30 && Files.isWritable(memory)
          ? Files.createTempDirectory(memory, "drives")
          : Files.createTempDirectory("drives");
    }
  }
}
