package io.sandrift.load;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Lists the tests that all processes of one Maven run have skipped, and keeps a summary beside the
 * list, which the last module's POM prints. JUnit loads this class as a service. For all threads.
 */
public final class SkippedTests implements TestExecutionListener {

  static final String IS_MISSING = " is missing or incomplete: ";

  private static final Pattern ADVICE = Pattern.compile(IS_MISSING + "(\\S+ install) (.*)");

  /** Null outside Maven. */
  private static final @Nullable String LIST = System.getProperty("test.skipped");

  private volatile @Nullable TestPlan plan;

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    this.plan = plan;
  }

  @Override
  public void executionFinished(TestIdentifier node, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(node, result.getThrowable().map(Throwable::getMessage).orElse(""));
    }
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier node, String reason) {
    if (LIST == null || plan == null) {
      return;
    }
    StringBuilder lines = new StringBuilder();
    Stream.concat(Stream.of(node), plan.getDescendants(node).stream())
        .flatMap(each -> each.getSource().stream())
        .forEach(
            source -> {
              if (source instanceof MethodSource test) {
                lines.append(
                    "%s#%s: %s\n"
                        .formatted(
                            test.getJavaClass().getSimpleName(),
                            test.getMethodName(),
                            reason.replace('\n', ' ')));
              }
            });
    Path list = Path.of(LIST);
    try {
      Files.createDirectories(list.getParent());
      // A file of its own, since closing any channel of a locked file ends the lock.
      try (FileChannel lock = FileChannel.open(list.resolveSibling("lock"), CREATE, APPEND)) {
        lock.lock(); // against the other processes of tests
        Files.writeString(list, lines, StandardCharsets.UTF_8, CREATE, APPEND);
        Files.writeString(Path.of(LIST + ".summary"), summary(Files.readAllLines(list), LIST));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String summary(List<String> skipped, String list) {
    Map<String, Set<String>> packages = new TreeMap<>();
    int lacking = 0;
    for (String line : skipped) {
      Matcher advice = ADVICE.matcher(line);
      if (advice.find()) {
        lacking++;
        packages
            .computeIfAbsent(advice.group(1), installer -> new TreeSet<>())
            .addAll(List.of(advice.group(2).split(" ")));
      }
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Skipped tests: %d for a missing program, %d for want of root, an option or the like. See %s"
            .formatted(lacking, skipped.size() - lacking, list));
    if (lacking > 0) {
      StringJoiner commands = new StringJoiner("; ", "To get the programs: ", "");
      packages.forEach((installer, its) -> commands.add(installer + " " + String.join(" ", its)));
      lines.add(commands.toString());
    }
    return String.join("\n", lines);
  }
}
