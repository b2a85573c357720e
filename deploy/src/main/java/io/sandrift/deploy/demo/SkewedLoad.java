package io.sandrift.deploy.demo;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients that all log in at one server, so that a demo can show them being spread. Each client
 * reads at random, several blocks at a time, until it is closed.
 *
 * <p>The demo's servers share one machine, where a move gains nothing. So each gets a simulated
 * link, which one server's clients fill.
 */
final class SkewedLoad implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(SkewedLoad.class);

  static final int CLIENTS = 18;
  private static final int LINK_MBITS = 10;
  static final List<String> SERVER_FLAGS =
      List.of("--load-simulated-link", Integer.toString(LINK_MBITS));

  /** The adaptive policy watches for ten seconds before it moves anything. */
  private static final Duration BEFORE_MOVES = Duration.ofSeconds(2);

  private static final Duration AFTER_MOVES = Duration.ofSeconds(35);
  private static final Duration MEASURING = Duration.ofSeconds(5);
  private static final int MOST_ROUNDS = 12;
  private static final int DEPTH = 8;
  private static final int BLOCK_BYTES = 4096;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final List<Initiator> initiators = new ArrayList<>();
  private final List<BlockDevice> devices = new ArrayList<>();
  private final LongAdder bytesRead = new LongAdder();
  private final Worker reporter = new Worker("demo-report");
  private volatile boolean isClosed;

  /**
   * Opens the clients' sessions, one after the other.
   *
   * @throws IOException if a login keeps failing
   */
  static SkewedLoad open(String url) throws IOException, InterruptedException {
    SkewedLoad load = new SkewedLoad();
    for (int client = 1; client <= CLIENTS; client++) {
      Initiator initiator =
          new Initiator(
              InitiatorOptions.DEFAULT.withInitiatorName(
                  new IscsiName("iqn.2026-11.io.sandrift.demo:client-%02d".formatted(client))));
      load.initiators.add(initiator);
      load.devices.add(
          Patience.retry(Patience.LOGIN_LIMIT, () -> initiator.open(DeviceUrl.parse(url))));
    }
    return load;
  }

  /** Begins to read, on threads that end with the process. */
  void start() {
    for (BlockDevice device : devices) {
      Thread reader = new Thread(() -> read(device), "demo-client");
      reader.setDaemon(true);
      reader.start();
    }
  }

  /** Tells what the clients get before and after they are spread. */
  void report(Consumer<String> out) {
    measure(
        BEFORE_MOVES,
        mbits ->
            out.accept(
                "%n%d clients on one server read %d Mbit/s; each server has a simulated link of %d."
                    .formatted(CLIENTS, mbits, LINK_MBITS)));
    follow(AFTER_MOVES, new SteadyRate(MOST_ROUNDS), out);
  }

  private void follow(Duration delay, SteadyRate spread, Consumer<String> out) {
    measure(
        delay,
        latest ->
            spread
                .after(latest)
                .ifPresentOrElse(
                    mbits ->
                        out.accept(
                            "Now they read %d Mbit/s. The dashboard's Load page shows what each move gained."
                                .formatted(mbits)),
                    () -> follow(Duration.ZERO, spread, out)));
  }

  private void measure(Duration delay, LongConsumer mbits) {
    reporter.after(
        delay,
        () -> {
          long bytes = bytesRead.sum();
          long began = System.nanoTime();
          reporter.after(
              MEASURING,
              () ->
                  mbits.accept(
                      Math.round(8e3 * (bytesRead.sum() - bytes) / (System.nanoTime() - began))));
        });
  }

  private void read(BlockDevice device) {
    ByteBuffer[] buffers = new ByteBuffer[DEPTH];
    for (int i = 0; i < DEPTH; i++) {
      buffers[i] = ByteBuffer.allocateDirect(BLOCK_BYTES);
    }
    long blocks = device.sizeBytes() / BLOCK_BYTES;
    while (!isClosed) {
      var reads = new ArrayList<CompletableFuture<Void>>();
      for (ByteBuffer buffer : buffers) {
        long block = ThreadLocalRandom.current().nextLong(blocks);
        reads.add(device.readAsync(block * BLOCK_BYTES, buffer));
      }
      try {
        for (var one : reads) {
          one.get(1, TimeUnit.MINUTES);
        }
        bytesRead.add((long) DEPTH * BLOCK_BYTES);
        TimeUnit.NANOSECONDS.sleep(PAUSE_NANOS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (Exception e) {
        if (!isClosed) {
          log.warn("A demo client has stopped: {}", e.toString());
        }
        return;
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    reporter.close();
    devices.forEach(BlockDevice::close);
    initiators.forEach(Initiator::close);
  }
}
