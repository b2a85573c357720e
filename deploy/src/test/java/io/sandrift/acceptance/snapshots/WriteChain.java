package io.sandrift.acceptance.snapshots;

import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.client.BlockDevice;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Writes and unmaps in several volumes, each step after the previous step was acknowledged, as a
 * database and its log do. A consistent snapshot shows a prefix of the steps, and no later step.
 */
final class WriteChain implements AutoCloseable {

  private static final int SECTOR = 512;
  private static final long PAUSE_MILLIS = 4;

  /**
   * The hot range is small, so that it is written between any two snapshots and gets a long
   * history.
   */
  private static final int HOT_BYTES = 64 << 10;

  private record Step(String volume, int offset, int length, byte value) {}

  private final Map<String, BlockDevice> devices;
  private final List<String> volumes;
  private final Random random;
  private final List<Step> steps = Collections.synchronizedList(new ArrayList<>());
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> running;

  /**
   * @param devices of empty volumes, by name
   */
  WriteChain(Map<String, BlockDevice> devices, long seed) {
    this.devices = devices;
    this.volumes = devices.keySet().stream().sorted().toList();
    this.random = new Random(seed);
    this.running =
        thread.scheduleWithFixedDelay(this::step, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** How many steps have begun; all but the last are acknowledged. */
  int begun() {
    return steps.size();
  }

  void awaitMore(int count) throws Exception {
    int wanted = begun() + count;
    Awaitility.await("writes continue")
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(2))
        .until(() -> running.isDone() || begun() >= wanted);
    if (running.isDone()) {
      running.get();
    }
  }

  /**
   * Asserts that the images match the volumes after some number of steps from {@code least} to
   * {@code most}.
   */
  void assertOneMoment(Map<String, byte[]> images, int least, int most) {
    Map<String, byte[]> state = new HashMap<>();
    volumes.forEach(volume -> state.put(volume, new byte[ReplicaInspector.VOLUME_BYTES]));
    for (int done = 1; done <= most; done++) {
      Step step = steps.get(done - 1);
      Arrays.fill(state.get(step.volume), step.offset, step.offset + step.length, step.value);
      if (done >= least
          && volumes.stream()
              .allMatch(volume -> Arrays.equals(state.get(volume), images.get(volume)))) {
        return;
      }
    }
    throw new AssertionError(
        "the snapshots show no moment between steps " + least + " and " + most);
  }

  private void step() {
    Step step = draw();
    steps.add(step);
    BlockDevice device = devices.get(step.volume);
    byte[] bytes = new byte[step.length];
    Arrays.fill(bytes, step.value);
    (step.value == 0
            ? device.unmapAsync(step.offset, step.length)
            : device.writeAsync(step.offset, ByteBuffer.wrap(bytes)))
        .join();
  }

  private Step draw() {
    String volume = volumes.get(random.nextInt(volumes.size()));
    byte value = (byte) (1 + begun() % 255);
    int length = SECTOR * (1 + random.nextInt(40));
    int offset = SECTOR * random.nextInt((ReplicaInspector.VOLUME_BYTES - length) / SECTOR);
    return switch (random.nextInt(20)) {
      case 0 ->
          new Step(
              volume,
              offset / ReplicaInspector.UNIT_BYTES * ReplicaInspector.UNIT_BYTES,
              ReplicaInspector.UNIT_BYTES,
              (byte) 0);
      case 1, 2, 3, 4 -> new Step(volume, 0, HOT_BYTES, value);
      // Stay within one unit: a cut may fall between the parts of a longer write, as a power
      // cut may.
      default ->
          new Step(
              volume,
              offset,
              Math.min(length, ReplicaInspector.UNIT_BYTES - offset % ReplicaInspector.UNIT_BYTES),
              value);
    };
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
