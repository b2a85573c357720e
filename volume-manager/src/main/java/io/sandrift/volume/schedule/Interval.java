package io.sandrift.volume.schedule;

import io.sandrift.volume.text.Durations;
import java.time.Duration;

/**
 * The interval at which a schedule takes snapshots, such as {@code 1h}. It is also the schedule's
 * name. {@link TimeOfDay} says when its periods begin.
 */
public record Interval(long minutes) {

  private static final long HOUR = 60;
  private static final long DAY = 24 * HOUR;
  private static final long WEEK = 7 * DAY;
  private static final long MAX_DAYS = 366;

  public Interval {
    if (minutes < 1 || minutes > MAX_DAYS * DAY) {
      throw new IllegalArgumentException(
          "an interval is from 1m to " + MAX_DAYS + "d, not " + minutes + " minutes");
    }
  }

  /**
   * @throws IllegalArgumentException if the text is not a valid interval
   */
  public static Interval parse(String text) {
    Duration length;
    try {
      length = Durations.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("no interval: " + e.getMessage(), e);
    }
    if (!length.equals(Duration.ofMinutes(length.toMinutes()))) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is no interval; write minutes, hours, days or weeks, such as 15m, 1h, 1d or 2w");
    }
    return new Interval(length.toMinutes());
  }

  public Duration length() {
    return Duration.ofMinutes(minutes);
  }

  boolean isWholeDays() {
    return minutes % DAY == 0;
  }

  /** In the largest unit that fits, so that 60m and 1h are one schedule. */
  @Override
  public String toString() {
    if (isWholeDays()) {
      return minutes % WEEK == 0 ? minutes / WEEK + "w" : minutes / DAY + "d";
    }
    return minutes % HOUR == 0 ? minutes / HOUR + "h" : minutes + "m";
  }
}
