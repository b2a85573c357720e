package io.sandrift.deploy.logging;

import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.sandrift.volume.text.ControlCharacters;

/** Keeps a log message on one line, even if names or reasons in it contain control characters. */
public final class VisibleMessage extends MessageConverter {

  @Override
  public String convert(ILoggingEvent event) {
    return ControlCharacters.escapeLine(String.valueOf(super.convert(event)));
  }
}
