package io.sandrift.deploy.demo;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.task.Worker;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Plays the scenario of {@code sandrift demo --slow-disk}. Simulated hosts use a scratch volume,
 * and then one disk is slowed down. It prints the hosts' I/O rate, the decisions of the planner
 * (which moves reads and data off slow disks), and a summary.
 */
final class SlowDiskScene implements AutoCloseable {
  static final VolumeName VOLUME = new VolumeName("slow-disk-scratch");

  private static final long VOLUME_BYTES = 24 << 20;
  private static final int HOSTS = 6;
  private static final int BLOCK_BYTES = 4096;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration ROUND = Duration.ofSeconds(4);
  private static final int MAX_HEALTHY_ROUNDS = 10;

  /**
   * If the hosts have recovered, the summary is printed this many intervals after the planner's
   * last action.
   */
  private static final int MIN_QUIET_ROUNDS = 3;

  private static final int MAX_QUIET_ROUNDS = 15;

  /** For deploy/bench/slow-disk, which adds a second fault. */
  private static final boolean IS_ENDLESS = Boolean.getBoolean("sandrift.demo.endless");

  private final Path marker;
  private final AdminRequests admin;
  private final Narrator narrator;
  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
  private final Worker threads = new Worker("demo-host", HOSTS);
  private final LongAdder commands = new LongAdder();
  private volatile boolean isClosed;

  private volatile @Nullable IOException failure;

  // Only the command's thread uses these.
  private final Set<String> told = new HashSet<>();
  private long reportedNanos;

  SlowDiskScene(Path marker, AdminRequests admin, Narrator narrator) {
    this.marker = marker;
    this.admin = admin;
    this.narrator = narrator;
  }

  /** The file that makes disk server-2:d1 slow. */
  static Path marker(DemoDirectory directory) throws IOException {
    return DemoDirectory.disksOf(directory.path().toRealPath(), 2).resolve("d1/slow");
  }

  /**
   * Returns after the summary. The hosts keep working, and the disk stays slow.
   *
   * @throws IOException if a host fails, or the hosts don't recover
   */
  void play(DemoCluster cluster, HostPort group) throws IOException, InterruptedException {
    narrator.begin("Hosts work", "A disk turns slow", "Summary");
    cluster.create(VOLUME, VOLUME_BYTES, Map.of());
    start(Banner.url(group.toString(), VOLUME));
    HostRates rates = new HostRates(healthyRate(), ROUND);
    narrator.next();
    Files.writeString(marker, "");
    narrator.say("Disk server-2:d1 is slow now: it does ten accesses a second.");
    narrator.detail(
        "To look at it, and to fix it:\n  sandrift balance status --admin %s\n  rm %s"
            .formatted(admin.admin(), ShellCommand.of(List.of(marker.toString()))));
    follow(rates);
    narrator.next();
    for (String line : rates.conclusion().lines().toList()) {
      narrator.say("%s", line);
    }
    narrator.say("The disk is %s.", Files.exists(marker) ? "still slow" : "fast again");
    if (!rates.haveRecovered()) {
      throw new IOException("the hosts haven't recovered");
    }
  }

  private void start(String url) throws IOException, InterruptedException {
    for (int host = 0; host < HOSTS; host++) {
      BlockDevice device =
          Polling.retry(Polling.LOGIN_TIMEOUT, () -> initiator.open(DeviceUrl.parse(url)));
      if (host == 0) {
        fill(device);
      }
      threads.execute(() -> work(device));
    }
    told.addAll(Polling.retry(Polling.LOGIN_TIMEOUT, admin::decisions));
    narrator.say("%d hosts write to volume %s, and read from it.", HOSTS, VOLUME);
    commands.reset();
    reportedNanos = System.nanoTime();
  }

  private static void fill(BlockDevice device) throws IOException {
    byte[] data = new byte[1 << 20];
    ThreadLocalRandom.current().nextBytes(data);
    for (long at = 0; at < device.sizeBytes(); at += data.length) {
      device.write(
          at, ByteBuffer.wrap(data, 0, (int) Math.min(data.length, device.sizeBytes() - at)));
    }
    device.flush();
  }

  private void work(BlockDevice device) {
    byte[] block = new byte[BLOCK_BYTES];
    ThreadLocalRandom random = ThreadLocalRandom.current();
    try (device) {
      while (!isClosed) {
        long position = BLOCK_BYTES * random.nextLong(device.sizeBytes() / BLOCK_BYTES);
        random.nextBytes(block);
        device.write(position, ByteBuffer.wrap(block));
        device.flush();
        device.read(position, ByteBuffer.wrap(block));
        commands.add(2);
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    } catch (IOException e) {
      failure = new IOException("a host has stopped: " + e.getMessage(), e);
    }
  }

  private long healthyRate() throws IOException, InterruptedException {
    SteadyRate healthy = new SteadyRate(MAX_HEALTHY_ROUNDS);
    OptionalLong rate = OptionalLong.empty();
    while (rate.isEmpty()) {
      rate = healthy.after(round());
    }
    narrator.say("They get %d reads and writes a second.", rate.getAsLong());
    return rate.getAsLong();
  }

  private void follow(HostRates rates) throws IOException, InterruptedException {
    int quietRounds = 0;
    while (IS_ENDLESS
        || quietRounds <= (rates.haveRecovered() ? MIN_QUIET_ROUNDS : MAX_QUIET_ROUNDS)) {
      rates.add(round());
      try {
        quietRounds = tellDecisions() || admin.isMovingData() ? 0 : quietRounds + 1;
      } catch (IOException e) {
        narrator.detail("The demo can't follow the slow disk just now: " + e.getMessage());
      }
    }
  }

  /** Measures and prints what the hosts get. */
  private long round() throws IOException, InterruptedException {
    TimeUnit.NANOSECONDS.sleep(ROUND.toNanos());
    IOException failed = failure;
    if (failed != null) {
      throw failed;
    }
    long now = System.nanoTime();
    long rate = Math.round(1e9 * commands.sumThenReset() / (now - reportedNanos));
    reportedNanos = now;
    narrator.detail("  hosts get %4d reads and writes a second".formatted(rate));
    return rate;
  }

  /** Returns whether the planner had new ones. */
  private boolean tellDecisions() throws IOException {
    List<String> newDecisions = admin.decisions().stream().filter(told::add).toList();
    for (String decision : newDecisions) {
      narrator.say("%s", decision);
    }
    return !newDecisions.isEmpty();
  }

  @Override
  public void close() {
    isClosed = true;
    threads.close();
    initiator.close();
  }
}
