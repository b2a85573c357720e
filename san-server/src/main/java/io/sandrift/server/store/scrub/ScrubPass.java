package io.sandrift.server.store.scrub;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongUnaryOperator;

/**
 * The saved position and schedule of a scrub's pass over a store. Pure. A place is a byte position
 * across all extent files. A pass starts where the last one stopped and wraps around, so repeated
 * restarts starve no file.
 *
 * @param place the next place to check
 * @param end where the pass ends
 * @param mustWrap whether the pass must first wrap around at the end of the last file
 * @param bytesPerSecond the rate requested for this pass; 0 for the setting
 * @param beganMillis when the pass began; before the first pass, when the wait for it began
 * @param endedMillis when the last complete pass ended; 0 if none has
 */
record ScrubPass(
    long place,
    long end,
    boolean mustWrap,
    long bytesPerSecond,
    long beganMillis,
    long endedMillis) {

  static ScrubPass none(long now) {
    return new ScrubPass(0, 0, false, 0, now, 0);
  }

  static ScrubPass read(ByteBuffer bytes) {
    return new ScrubPass(
        bytes.getLong(),
        bytes.getLong(),
        bytes.get() != 0,
        bytes.getLong(),
        bytes.getLong(),
        bytes.getLong());
  }

  ByteBuffer writeTo(ByteBuffer bytes) {
    return bytes
        .putLong(place)
        .putLong(end)
        .put((byte) (mustWrap ? 1 : 0))
        .putLong(bytesPerSecond)
        .putLong(beganMillis)
        .putLong(endedMillis);
  }

  boolean isRunning() {
    return mustWrap || place < end;
  }

  boolean isDue(Duration interval, long now) {
    return !isRunning() && millisUntilDue(interval, now) <= 0;
  }

  long millisUntilDue(Duration interval, long now) {
    // A pass with a date in the future must not put off the next one for longer.
    return interval.isZero() ? Long.MAX_VALUE : interval.toMillis() - Math.abs(now - beganMillis);
  }

  ScrubPass begun(long rate, long now) {
    return new ScrubPass(place, place, true, rate, now, endedMillis);
  }

  ScrubPass movedTo(long next, long now) {
    return at(next, mustWrap, now);
  }

  /** Behind the last file. */
  ScrubPass wrapped(long now) {
    return at(mustWrap ? 0 : end, false, now);
  }

  /**
   * @param bytesBefore how many bytes the files have before a place
   */
  long bytesLeft(LongUnaryOperator bytesBefore) {
    return bytesBefore.applyAsLong(end)
        - bytesBefore.applyAsLong(place)
        + (mustWrap ? bytesBefore.applyAsLong(Long.MAX_VALUE) : 0);
  }

  private ScrubPass at(long next, boolean stillWraps, long now) {
    return stillWraps || next < end
        ? new ScrubPass(next, end, stillWraps, bytesPerSecond, beganMillis, endedMillis)
        : new ScrubPass(0, 0, false, 0, beganMillis, now);
  }
}
