package io.sandrift.volume.api.volumes;

import org.jspecify.annotations.Nullable;

/**
 * The value of a text that a user has typed, in bytes, in seconds or as a count.
 *
 * @param value bytes, bytes a second, a number, or seconds
 * @param added only for a new size: whether it is added to the present size
 * @param name only for an interval: its usual spelling
 */
public record ParsedView(long value, @Nullable Boolean added, @Nullable String name) {
  public static ParsedView of(long value) {
    return new ParsedView(value, null, null);
  }
}
