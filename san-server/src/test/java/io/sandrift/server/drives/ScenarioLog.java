package io.sandrift.server.drives;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;

/**
 * The log of one scenario: its steps and faults, and what its servers have logged. Safe for all
 * threads.
 */
final class ScenarioLog {
  private static final InheritableThreadLocal<ScenarioLog> OF_THREAD =
      new InheritableThreadLocal<>();

  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final long beganNanos = System.nanoTime();

  /** Takes the log of this thread, and of all that it starts from now on. */
  ScenarioLog() {
    OF_THREAD.set(this);
  }

  /** Sends the servers' logs to their stories instead of the console, until the result is run. */
  static Runnable takeLogs() {
    Logger product = (Logger) LoggerFactory.getLogger("io.sandrift");
    Appender<ILoggingEvent> toStory =
        new UnsynchronizedAppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            IThrowableProxy thrown = event.getThrowableProxy();
            ScenarioLog story = OF_THREAD.get();
            if (story != null) {
              story.tell(
                  "  [%s] %s %s",
                  event.getThreadName(),
                  event.getFormattedMessage(),
                  thrown == null ? "" : thrown.getClassName() + ": " + thrown.getMessage());
            }
          }
        };
    toStory.start();
    product.addAppender(toStory);
    product.setAdditive(false);
    product.setLevel(Level.INFO);
    return () -> {
      product.detachAppender(toStory);
      product.setAdditive(true);
      product.setLevel(null);
    };
  }

  @SuppressWarnings("AnnotateFormatMethod")
  void tell(String format, Object... values) {
    lines.add((System.nanoTime() - beganNanos) / 1_000_000 + " " + format.formatted(values));
  }

  void tell(Fault fault, String where) {
    faults.add(fault);
    tell("FAULT %s at %s", fault, where);
  }

  List<Fault> faults() {
    return List.copyOf(faults);
  }

  int faultCount() {
    return faults.size();
  }

  void tell(Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    tell("FAILURE %s", trace);
  }

  String lastLines(int count) {
    List<String> all = List.copyOf(lines);
    return String.join("\n", all.subList(Math.max(0, all.size() - count), all.size()));
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
