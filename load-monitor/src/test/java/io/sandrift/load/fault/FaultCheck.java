package io.sandrift.load.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Fails a test during which the {@link FaultHandler} got an exception, unless the test has {@link
 * ExpectedFault} for it. JUnit applies this class to all tests.
 *
 * <p>The POM gives each process of tests a file in {@link FaultHandler#FILE_VARIABLE}. Servers and
 * commands inherit the variable, so the check covers them too, whichever harness has started them.
 * Where tests run side by side, the next one that ends gets the blame.
 */
public final class FaultCheck
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

  private static final int MAX_SHOWN = 3;
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

  /** Null outside Maven, where nothing is checked. */
  private static final @Nullable String FILE = System.getenv(FaultHandler.FILE_VARIABLE);

  /** An expectation lasts until its class ends, since a background thread may report late. */
  private static final List<String> EXPECTED = new ArrayList<>();

  /** The expectations of methods that no entry has matched yet. */
  private static final Set<String> MISSING = new TreeSet<>();

  /** How much of the file has been checked; negative before the first test. */
  private static int checkedBytes = -1;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    Thread.setDefaultUncaughtExceptionHandler(FaultHandler::threadDied);
    Awaitility.doNotCatchUncaughtExceptionsByDefault(); // it would replace that handler
    createFile();
    expect(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    expect(context);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    check(false);
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    // A test may see the effect of an error before its thread has reported it.
    long deadline = System.nanoTime() + REPORT_TIMEOUT.toNanos();
    while (isAwaitingFault() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      check(false);
    }
    check(context.getRequiredTestClass().getEnclosingClass() == null);
  }

  private static synchronized boolean isAwaitingFault() {
    return FILE != null && !MISSING.isEmpty();
  }

  private static synchronized void createFile() throws IOException {
    if (FILE != null && checkedBytes < 0) {
      Path file = Files.writeString(Path.of(FILE), "");
      // Some tests start servers as another user.
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
      checkedBytes = 0;
    }
  }

  private static synchronized void expect(ExtensionContext context) {
    AnnotationSupport.findAnnotation(context.getElement(), ExpectedFault.class)
        .ifPresent(
            expected -> {
              EXPECTED.add(expected.value());
              context.getTestMethod().ifPresent(method -> MISSING.add(expected.value()));
            });
  }

  /** Fails if the file has new entries that no test expects, or lacks one at a class's end. */
  static synchronized void check(boolean hasClassEnded) throws IOException {
    FaultHandler.clear(); // or later servers in this process would open an alert
    List<String> entries = newEntries().toList();
    List<String> unexpected =
        entries.stream().filter(entry -> EXPECTED.stream().noneMatch(entry::contains)).toList();
    MISSING.removeIf(text -> entries.stream().anyMatch(entry -> entry.contains(text)));
    List<String> missing = hasClassEnded && FILE != null ? List.copyOf(MISSING) : List.of();
    if (hasClassEnded) {
      EXPECTED.clear();
      MISSING.clear();
    }
    if (!unexpected.isEmpty()) {
      throw new AssertionError(
          "unexpected exceptions in the background: %d, all in %s\n%s"
              .formatted(
                  unexpected.size(),
                  FILE,
                  String.join("\n", unexpected.stream().limit(MAX_SHOWN).toList())));
    }
    if (!missing.isEmpty()) {
      throw new AssertionError("the fault handler never got these expected errors: " + missing);
    }
  }

  private static Stream<String> newEntries() throws IOException {
    if (FILE == null || Files.size(Path.of(FILE)) == checkedBytes) {
      return Stream.empty();
    }
    byte[] all = Files.readAllBytes(Path.of(FILE));
    String added = new String(all, checkedBytes, all.length - checkedBytes, UTF_8);
    checkedBytes = all.length;
    return Stream.of(added.split("(?m)^(?=Process \\d+, Fault )"));
  }
}
