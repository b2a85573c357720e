package io.sandrift.deploy.logging;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.volume.text.ControlCharacters;

/**
 * Prints an exception below its log line, with every line indented, so that no exception message
 * can look like a log line.
 */
public final class IndentedException extends ThrowableProxyConverter {

  /** An internal error keeps its whole stack trace, which a bug report needs. */
  @Override
  public String convert(ILoggingEvent event) {
    return event.getLoggerName().equals(FaultHandler.class.getName())
            && event.getThrowableProxy() != null
        ? indented(ThrowableProxyUtil.asString(event.getThrowableProxy()))
        : super.convert(event);
  }

  @Override
  protected String throwableProxyToString(IThrowableProxy thrown) {
    return indented(super.throwableProxyToString(thrown));
  }

  private static String indented(String trace) {
    String text = trace.stripTrailing();
    return "  "
        + ControlCharacters.escapeLines(text.replace("\t", "  ")).replace("\n", "\n  ")
        + "\n";
  }
}
