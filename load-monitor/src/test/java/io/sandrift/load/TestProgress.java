package io.sandrift.load;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints a line of progress about every ten seconds, where Maven would print two for each of 600
 * classes, or none. All processes of one Maven run share the count through a file. JUnit loads this
 * class as a service. For all threads.
 */
public final class TestProgress implements TestExecutionListener {

  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Null outside Maven. */
  private static final @Nullable String FILE = System.getProperty("test.progress");

  /** Maven redirects System.err to the reports, but shows the process's own standard error. */
  private static final PrintStream CONSOLE =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true);

  private static int uncountedTests;
  private static long nextCountMillis;

  @Override
  public void executionFinished(TestIdentifier node, TestExecutionResult result) {
    if (FILE != null && Boolean.getBoolean("test.showsProgress")) {
      count(node);
    }
  }

  private static synchronized void count(TestIdentifier node) {
    uncountedTests += node.isTest() ? 1 : 0;
    long now = System.currentTimeMillis();
    if (node.isTest() && now < nextCountMillis) {
      return;
    }
    try {
      Path path = Path.of(FILE);
      Files.createDirectories(path.getParent());
      try (FileChannel file = FileChannel.open(path, CREATE, READ, WRITE)) {
        file.lock(); // against the other processes of tests
        ByteBuffer state = ByteBuffer.allocate(2 * Long.BYTES);
        file.read(state, 0);
        long tests = state.getLong(0) + uncountedTests;
        nextCountMillis = state.getLong(Long.BYTES);
        if (now >= nextCountMillis && node.getSource().orElse(null) instanceof MethodSource test) {
          CONSOLE.printf(
              "[INFO] %,d tests have run; now in %s: %s%n",
              tests, Path.of("").toAbsolutePath().getFileName(), Seeds.testOf(test.getClassName()));
          nextCountMillis = now + INTERVAL.toMillis();
        }
        file.write(state.clear().putLong(tests).putLong(nextCountMillis).flip(), 0);
        uncountedTests = 0;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
