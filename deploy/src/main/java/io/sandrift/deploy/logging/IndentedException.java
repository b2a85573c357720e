package io.sandrift.deploy.logging;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.IThrowableProxy;
import io.sandrift.volume.text.Visible;

/**
 * Prints an exception below its log line, with every line indented, so that no exception message
 * can look like a log line.
 */
public final class IndentedException extends ThrowableProxyConverter {

  @Override
  protected String throwableProxyToString(IThrowableProxy thrown) {
    String text = super.throwableProxyToString(thrown).stripTrailing();
    return "  " + Visible.lines(text.replace("\t", "  ")).replace("\n", "\n  ") + "\n";
  }
}
