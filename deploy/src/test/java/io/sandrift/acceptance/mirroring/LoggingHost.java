package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.mirroring.BlockImage.BLOCK_BYTES;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.volume.mirroring.MirrorRole;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The host of one mirror at one site. It keeps trying to log in, whatever the site's role. Then it
 * reads all volumes, and writes and trims until a step fails. It reports everything to the {@link
 * HostLog}. It has a thread of its own; the methods are for the mirror's operator.
 */
final class LoggingHost implements AutoCloseable {
  private static final Duration STEP_PAUSE = Duration.ofMillis(60);
  private static final Duration LOGIN_PAUSE = Duration.ofMillis(400);
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(15);

  /** Longer than any fault, since a write that a host abandons may still be applied later. */
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);

  static final InitiatorOptions OPTIONS =
      InitiatorOptions.DEFAULT.withTimeouts(
          LOGIN_TIMEOUT, LOGIN_TIMEOUT, COMMAND_TIMEOUT, COMMAND_TIMEOUT);

  private static final int MAX_WRITE_BLOCKS = 48;
  private static final int MAX_TRIM_BLOCKS = 1024;

  private final MirrorNames names;
  private final FaultySite site;
  private final Initiator initiator;
  private final HostLog log;
  private final RunJournal journal;
  private final Random random;

  private volatile boolean isWanted = true;
  private volatile boolean isClosed;
  private volatile long openedSince = Long.MIN_VALUE;
  private volatile CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

  /** The host's thread while it has sessions, or is logging in. Guarded by this. */
  private @Nullable Thread busy;

  LoggingHost(
      MirrorNames names,
      FaultySite site,
      Initiator initiator,
      HostLog log,
      long seed,
      RunJournal journal) {
    this.names = names;
    this.site = site;
    this.initiator = initiator;
    this.log = log;
    this.journal = journal;
    this.random = new Random(seed);
  }

  void start() {
    ended = journal.start(toString(), this::run);
  }

  /** Logs out after the present step. That step is abandoned only if the site isn't active. */
  void detach() throws Exception {
    isWanted = false;
    journal.await(
        this + " logs out",
        () -> {
          if (!isIdle()
              && site.status(names.mirror())
                  .filter(view -> !view.role().is(MirrorRole.ACTIVE))
                  .isPresent()) {
            interrupt();
          }
          return isIdle();
        });
  }

  void attach() {
    isWanted = true;
  }

  /** Waits until the host has logged in after that time, and the log has accepted what it read. */
  void awaitOpenedAfter(long time) throws Exception {
    journal.await(this + " can use its volumes", () -> openedSince > time);
  }

  private synchronized boolean isIdle() {
    return busy == null;
  }

  private synchronized void interrupt() {
    if (busy != null) {
      busy.interrupt();
    }
  }

  private synchronized boolean becomeBusy() {
    busy = isWanted ? Thread.currentThread() : null;
    return busy != null;
  }

  private synchronized void becomeIdle() {
    busy = null;
    Thread.interrupted();
  }

  private void run() throws InterruptedException {
    while (!isClosed) {
      if (becomeBusy()) {
        List<BlockDevice> devices = new ArrayList<>();
        try {
          use(devices);
        } catch (IOException | ExecutionException | InterruptedException e) {
          if (!devices.isEmpty()) {
            journal.note(this + " lost its volumes: " + e);
          }
        } finally {
          devices.forEach(BlockDevice::close);
          becomeIdle();
        }
      }
      Thread.sleep(LOGIN_PAUSE.toMillis());
    }
  }

  private void use(List<BlockDevice> devices)
      throws IOException, ExecutionException, InterruptedException {
    long began = System.nanoTime();
    // Each volume is tried first in turn, in case only one of them is open.
    int first = random.nextInt(BlockImage.VOLUMES);
    for (int i = 0; i < BlockImage.VOLUMES; i++) {
      devices.add(initiator.open(site.url(names.volume((first + i) % BlockImage.VOLUMES))));
    }
    Collections.rotate(devices, first);
    if (!log.opened(site.name(), read(devices), began)) {
      return;
    }
    journal.note(this + " has opened its volumes");
    openedSince = began;
    while (isWanted) {
      step(devices);
      Thread.sleep(STEP_PAUSE.toMillis());
    }
  }

  static BlockImage read(List<BlockDevice> devices) throws IOException {
    BlockImage image = new BlockImage();
    for (int volume = 0; volume < devices.size(); volume++) {
      ByteBuffer bytes = ByteBuffer.allocate((int) devices.get(volume).sizeBytes());
      devices.get(volume).read(0, bytes);
      image.decode(volume, bytes);
    }
    return image;
  }

  /** Each step is made durable, so that a power cut may lose none that was acknowledged. */
  private void step(List<BlockDevice> devices) throws ExecutionException, InterruptedException {
    int volume = random.nextInt(devices.size());
    BlockDevice device = devices.get(volume);
    int kind = random.nextInt(40);
    boolean isTrim = kind < 2;
    int blocks = 1 + random.nextInt(kind == 0 ? MAX_TRIM_BLOCKS : MAX_WRITE_BLOCKS);
    int first = random.nextInt((int) (device.sizeBytes() / BLOCK_BYTES) - blocks + 1);
    HostStep step = HostStep.of(volume, first, blocks, kind < 3 ? 0 : log.nextNumber());
    long offset = (long) first * BLOCK_BYTES;

    log.begin(site.name(), step);
    site.countTraffic();
    CompletableFuture<Void> answer =
        isTrim
            ? device
                .unmapAsync(offset, (long) blocks * BLOCK_BYTES)
                .thenCompose(done -> device.flushAsync())
            : device.writeDurablyAsync(offset, BlockImage.bytesOf(step));
    answer.get();
    log.acknowledged(site.name());
  }

  @Override
  public String toString() {
    return "the host of " + names.mirror() + " at " + site.name();
  }

  /** Waits for the host's thread, which needs the initiator to log out. */
  @Override
  public void close() {
    isClosed = true;
    isWanted = false;
    interrupt();
    ended.orTimeout(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
