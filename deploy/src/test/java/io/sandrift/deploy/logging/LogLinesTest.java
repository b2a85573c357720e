package io.sandrift.deploy.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** The log as {@code sandrift-logging.xml} configures it. */
@Tag("security")
@ResourceLock(Resources.SYSTEM_ERR)
class LogLinesTest {

  @Test
  void aNameCannotForgeALogLine() throws Exception {
    String log = log("moved\n10:00:00.000 INFO  Node: all is well", null);
    assertThat(log.lines()).hasSize(1).first().asString().contains("moved\\n10:00:00.000 INFO");
  }

  @Test
  void anExceptionsMessageCannotForgeALogLine() throws Exception {
    Exception failure = new IllegalStateException("x\n10:00:00.000 INFO  Node: all is well");
    String log = log("failed", failure);
    assertThat(log.lines().skip(1)).isNotEmpty().allMatch(line -> line.startsWith("  "));
  }

  @Test
  void aLineBeginsWithItsDate() throws Exception {
    assertThat(log("moved", null)).containsPattern("^\\d{4}-\\d\\d-\\d\\d \\d\\d:");
  }

  private static String log(String message, Exception failure) throws Exception {
    PrintStream was = System.err;
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    try {
      JoranConfigurator configurator = new JoranConfigurator();
      configurator.setContext(context);
      configurator.doConfigure(LogLinesTest.class.getResource("/sandrift-logging.xml"));
      assertThat(context.getLogger("Any").isEnabledFor(Level.INFO)).isTrue();
      context.getLogger("Any").info(message, failure);
    } finally {
      context.stop();
      System.setErr(was);
    }
    return written.toString(StandardCharsets.UTF_8);
  }
}
