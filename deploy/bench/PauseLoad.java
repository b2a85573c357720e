import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes, flushes and verifies blocks of the volume at a URL. Started by lost-leader.
 *
 * <p>For each line of standard input, it verifies every block, and prints the longest request since
 * the previous line, in seconds. An I/O error or a wrong byte ends it with exit code 1.
 */
public final class PauseLoad {

  private static final int BLOCK = 4096;
  private static final int PLACES = 64;

  /** A stripe unit, so that the blocks lie in all partitions. */
  private static final long DISTANCE = 1 << 20;

  private final BlockDevice device;
  private final long[] versions = new long[PLACES];
  private final AtomicLong questions = new AtomicLong();
  private long longestNanos;

  private interface Request {
    void run() throws IOException;
  }

  private PauseLoad(BlockDevice device) {
    this.device = device;
  }

  public static void main(String[] arguments) throws Exception {
    PauseLoad load =
        new PauseLoad(new Initiator(InitiatorOptions.DEFAULT).open(DeviceUrl.parse(arguments[0])));
    Thread thread = new Thread(load::run);
    thread.setUncaughtExceptionHandler(
        (failed, cause) -> {
          cause.printStackTrace();
          System.exit(1);
        });
    thread.start();
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    while (in.readLine() != null) {
      load.questions.incrementAndGet();
    }
    System.exit(0);
  }

  private void run() {
    Random random = new Random(1);
    for (int place = 0; place < PLACES; place++) {
      write(place);
    }
    for (long answered = 0; ; ) {
      write(random.nextInt(PLACES));
      timed(device::flush);
      verify(random.nextInt(PLACES));
      if (answered < questions.get()) {
        for (int place = 0; place < PLACES; place++) {
          verify(place);
        }
        System.out.println(longestNanos / 1e9);
        longestNanos = 0;
        answered++;
      }
    }
  }

  private void write(int place) {
    versions[place]++;
    timed(() -> device.write(place * DISTANCE, contents(place)));
  }

  private void verify(int place) {
    ByteBuffer found = ByteBuffer.allocate(BLOCK);
    timed(() -> device.read(place * DISTANCE, found));
    if (!found.clear().equals(contents(place))) {
      throw new IllegalStateException("block " + place + " isn't version " + versions[place]);
    }
  }

  private ByteBuffer contents(int place) {
    byte[] bytes = new byte[BLOCK];
    new Random(versions[place] * PLACES + place).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private void timed(Request request) {
    long start = System.nanoTime();
    try {
      request.run();
    } catch (IOException e) {
      throw new IllegalStateException("a request has failed", e);
    }
    longestNanos = Math.max(longestNanos, System.nanoTime() - start);
  }
}
