package io.sandrift.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The seeds of all tests. They are the same in every run, unless an option says otherwise:
 *
 * <pre>
 * -Dsandrift.seed=N    the first seed; 0 by default
 * -Dsandrift.seeds=N   exactly so many, and none from failed-seeds.txt
 * </pre>
 *
 * <p>The test that asks is the nearest caller whose class's name ends in Test or IT.
 */
public final class Seeds {
  private static final long FIRST = Long.parseLong(System.getProperty("sandrift.seed", "0"));
  private static final String COUNT = System.getProperty("sandrift.seeds");

  /** The POM sets it, so that a plain {@code mvn verify} tries only a part of the seeds. */
  private static final int DIVISOR = Integer.getInteger("sandrift.seeds.divisor", 1);

  /** What a test does with a seed. */
  public interface Check {
    void run(long seed) throws Exception;
  }

  /** A line of failed-seeds.txt. */
  record Failed(String test, long seed) {}

  private Seeds() {}

  /** Returns the first seed, and prints it. It is for tests that are too slow to run twice. */
  public static long one() {
    System.out.println("the seed: " + options(FIRST));
    return FIRST;
  }

  /** Returns so many seeds in a row, and then each that has ever failed in the calling test. */
  public static LongStream stream(int count) {
    return stream(callingTest(), count);
  }

  static LongStream stream(String test, int count) {
    if (COUNT != null) {
      return LongStream.range(FIRST, FIRST + Integer.parseInt(COUNT));
    }
    return LongStream.concat(
            LongStream.range(FIRST, FIRST + (count + DIVISOR - 1) / DIVISOR),
            failed().stream().filter(line -> line.test().equals(test)).mapToLong(Failed::seed))
        .distinct();
  }

  /** Checks each seed of {@link #stream}. A failure names the options that repeat it. */
  public static void each(int count, Check check) {
    for (long seed : stream(count).toArray()) {
      try {
        check.run(seed);
      } catch (Exception | AssertionError e) {
        throw failure(seed, e);
      }
    }
  }

  /** Returns the options that try only this seed. The scripts in .ci look for them in failures. */
  public static String options(long seed) {
    return "-Dsandrift.seed=" + seed + " -Dsandrift.seeds=1";
  }

  static AssertionError failure(long seed, Throwable cause) {
    return new AssertionError(options(seed) + " fails: " + cause, cause);
  }

  static List<Failed> failed() {
    try (InputStream file = Seeds.class.getResourceAsStream("/failed-seeds.txt")) {
      return new String(file.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.strip().split("\\s+"))
          .map(words -> new Failed(words[0], Long.parseLong(words[1])))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Strips the package, and the names of nested classes. */
  static String testOf(String className) {
    return className.replaceAll(".*\\.|\\$.*", "");
  }

  private static String callingTest() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .map(frame -> testOf(frame.getClassName()))
                    .filter(name -> name.endsWith("Test") || name.endsWith("IT"))
                    .findFirst())
        .orElseThrow(() -> new IllegalStateException("ask for seeds on the test's own thread"));
  }
}
