package io.sandrift.deploy.demo;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hosts work on a volume of their own, and then one disk turns slow. Prints what the hosts get,
 * what the planner does about it, and a conclusion.
 */
final class SlowDiskShow implements AutoCloseable {
  static final VolumeSpec VOLUME = VolumeSpec.of(new VolumeName("slow-disk-scratch"), 24 << 20);

  private static final int HOSTS = 6;
  private static final int BLOCK_BYTES = 4096;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration ROUND = Duration.ofSeconds(4);
  private static final int MOST_HEALTHY_ROUNDS = 10;

  /** The conclusion comes so many rounds after the planner's last work, if hosts have recovered. */
  private static final int LEAST_QUIET_ROUNDS = 3;

  private static final int MOST_QUIET_ROUNDS = 15;

  /** For deploy/bench/slow-disk, which adds a second fault. */
  private static final boolean IS_ENDLESS = Boolean.getBoolean("sandrift.demo.endless");

  private final Path marker;
  private final AdminRequests admin;
  private final Consumer<String> out;
  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
  private final Worker threads = new Worker("demo-host", HOSTS + 1);
  private final LongAdder commands = new LongAdder();
  private volatile boolean isClosed;

  // Only the report uses these.
  private final Set<String> told = new HashSet<>();
  private final SteadyRate healthy = new SteadyRate(MOST_HEALTHY_ROUNDS);
  private long reportedNanos;
  private int quietRounds;
  private @Nullable HostRates rates;
  private boolean hasEnded;

  SlowDiskShow(Path marker, AdminRequests admin, Consumer<String> out) {
    this.marker = marker;
    this.admin = admin;
    this.out = out;
  }

  /** The file that makes disk server-2:d1 slow. */
  static Path marker(DemoDirectory directory) throws IOException {
    return DemoDirectory.disksOf(directory.path().toRealPath(), 2).resolve("d1/slow");
  }

  void start(String url) throws IOException, InterruptedException {

    for (int host = 0; host < HOSTS; host++) {
      BlockDevice device =
          Patience.retry(Patience.LOGIN_LIMIT, () -> initiator.open(DeviceUrl.parse(url)));
      if (host == 0) {
        fill(device);
      }
      threads.execute(() -> work(device));
    }
    told.addAll(Patience.retry(Patience.LOGIN_LIMIT, admin::decisions));
    out.accept("\n" + HOSTS + " hosts write to volume " + VOLUME.name() + ", and read from it.");
    commands.reset();
    reportedNanos = System.nanoTime();
    threads.every(ROUND, ROUND, this::report);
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
      if (!isClosed) {
        out.accept("A host has stopped: " + e.getMessage());
      }
    }
  }

  private void report() {
    long now = System.nanoTime();
    long rate = Math.round(1e9 * commands.sumThenReset() / (now - reportedNanos));
    reportedNanos = now;
    if (!hasEnded) {
      out.accept("  hosts get %4d reads and writes a second".formatted(rate));
    }
    try {
      for (String decision : admin.decisions()) {
        if (told.add(decision)) {
          out.accept(decision);
          quietRounds = 0;
        }
      }
      if (rates != null) {
        follow(rates, rate);
        return;
      }
      OptionalLong before = healthy.after(rate);
      if (before.isPresent()) {
        Files.writeString(marker, "");
        rates = new HostRates(before.getAsLong(), ROUND);
        out.accept(
            "Disk server-2:d1 is slow now. Watch the dashboard's Load page, or run:\n  sandrift balance status --admin %s\nTo mend the disk:\n  rm %s"
                .formatted(admin.admin(), ShellCommand.of(List.of(marker.toString()))));
      }

    } catch (IOException e) {
      out.accept("The demo can't follow the slow disk just now: " + e.getMessage());
    }
  }

  private void follow(HostRates since, long rate) throws IOException {
    if (hasEnded || IS_ENDLESS) {
      return;
    }
    since.add(rate);
    quietRounds = admin.isMovingData() ? 0 : quietRounds + 1;
    if (quietRounds > (since.haveRecovered() ? LEAST_QUIET_ROUNDS : MOST_QUIET_ROUNDS)) {
      hasEnded = true;
      out.accept(
          "%n%s%nThe disk is %s. The curve is at http://%s/#/load, and Ctrl-C ends the demo."
              .formatted(
                  since.conclusion(),
                  Files.exists(marker) ? "still slow" : "mended",
                  admin.admin()));
    }
  }

  @Override
  public void close() {
    isClosed = true;
    threads.close();
    initiator.close();
  }
}
