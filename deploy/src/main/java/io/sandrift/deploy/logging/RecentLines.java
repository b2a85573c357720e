package io.sandrift.deploy.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.sandrift.server.monitoring.support.RecentLog;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.LoggerFactory;

/** Keeps the end of the log in memory, for support bundles. Safe for all threads. */
public final class RecentLines extends AppenderBase<ILoggingEvent> {
  static final int MAX_CHARACTERS = 1 << 20;
  private static final int MAX_ENTRY_CHARACTERS = 16 << 10;

  /** Guarded by this, like the count of their characters. */
  private final Deque<String> entries = new ArrayDeque<>();

  private int characters;

  /** Finds the appender that the logging configuration names {@code recent}. */
  public static final class Service implements RecentLog {
    @Override
    public String tail(int mostCharacters) {
      return LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
              && root.getAppender("recent") instanceof RecentLines lines
          ? lines.tail(mostCharacters)
          : NONE.tail(mostCharacters);
    }
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    String entry =
        event.getInstant()
            + " "
            + event.getLevel()
            + " ["
            + event.getThreadName()
            + "] "
            + event.getLoggerName().substring(event.getLoggerName().lastIndexOf('.') + 1)
            + ": "
            + ControlCharacters.escapeLine(String.valueOf(event.getFormattedMessage()))
            + (event.getKeyValuePairs() == null
                ? ""
                : " " + ControlCharacters.escapeLine(event.getKeyValuePairs().toString()))
            + (event.getThrowableProxy() == null
                ? ""
                : ControlCharacters.escapeLines(
                    ("\n" + ThrowableProxyUtil.asString(event.getThrowableProxy()).strip())
                        .replace("\t", "  ")
                        .replace("\n", "\n  ")));
    entries.addLast(Words.shortened(entry, MAX_ENTRY_CHARACTERS) + "\n");
    characters += entries.getLast().length();
    while (characters > MAX_CHARACTERS) {
      characters -= entries.removeFirst().length();
    }
  }

  synchronized String tail(int mostCharacters) {
    StringBuilder tail = new StringBuilder();
    int left = characters;
    for (String entry : entries) {
      if (left <= mostCharacters) {
        tail.append(entry);
      }
      left -= entry.length();
    }
    return tail.toString();
  }
}
