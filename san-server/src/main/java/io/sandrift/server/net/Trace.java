package io.sandrift.server.net;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Identifies one operation across servers, for their logs. The id is generated where the operation
 * begins, travels with each of its calls between servers, and is the key {@code trace} of each log
 * line about it. iSCSI itself can't carry the id, so the server to which a client is redirected
 * finds it in the reservation that was made there for the client's login.
 *
 * @param number 0 for no trace; otherwise random, and practically unique
 */
public record Trace(long number) {

  /**
   * The trace of an operation that begins without an id, or comes from a server that doesn't
   * support traces.
   */
  public static final Trace NONE = new Trace(0);

  private static final String KEY = "trace";
  private static final int DIGITS = 16;

  /** Starts a new trace. */
  public static Trace begin() {
    return new Trace(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
  }

  /** Parses sixteen hexadecimal digits; returns {@link #NONE} for any other text. */
  public static Trace of(@Nullable String digits) {
    if (digits == null || digits.length() != DIGITS) {
      return NONE;
    }
    try {
      return new Trace(HexFormat.fromHexDigitsToLong(digits));
    } catch (IllegalArgumentException e) {
      return NONE;
    }
  }

  public boolean isNone() {
    return number == 0;
  }

  /** Adds this trace to a log line. */
  public LoggingEventBuilder on(LoggingEventBuilder line) {
    return isNone() ? line : line.addKeyValue(KEY, this);
  }

  /** Sixteen hexadecimal digits; empty for none. */
  @Override
  public String toString() {
    return isNone() ? "" : HexFormat.of().toHexDigits(number);
  }
}
