package io.sandrift.client;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One SCSI command of an initiator, from submission to completion, across any number of sessions.
 * Confined to the session's event loop once it is submitted.
 */
final class ScsiRequest {

  final byte[] cdb;

  /** The buffer for data from the target, from position to limit; null if none are expected. */
  final @Nullable ByteBuffer into;

  /** The data to send to the target, from position to limit; null if there are none. */
  final @Nullable ByteBuffer from;

  /** The deadline, as a {@link System#nanoTime} value. */
  final long deadlineNanos;

  /** Completes with the number of bytes received. */
  final CompletableFuture<Integer> outcome = new CompletableFuture<>();

  int initiatorTaskTag;
  int received;
  int retries;

  /** The last answer, if it said that the target is busy. */
  @Nullable CommandResult busy;

  /** The earliest time to send the request again to a busy target. */
  long notBeforeNanos;

  private ScsiRequest(
      byte[] cdb, @Nullable ByteBuffer into, @Nullable ByteBuffer from, long deadlineNanos) {
    this.cdb = cdb;
    this.into = into == null ? null : into.slice();
    this.from = from == null ? null : from.slice();
    this.deadlineNanos = deadlineNanos;
  }

  static ScsiRequest reading(byte[] cdb, ByteBuffer into, long deadlineNanos) {
    return new ScsiRequest(cdb, into, null, deadlineNanos);
  }

  static ScsiRequest writing(byte[] cdb, ByteBuffer from, long deadlineNanos) {
    return new ScsiRequest(cdb, null, from, deadlineNanos);
  }

  static ScsiRequest plain(byte[] cdb, long deadlineNanos) {
    return new ScsiRequest(cdb, null, null, deadlineNanos);
  }

  boolean isTooEarly(long nowNanos) {
    return notBeforeNanos != 0 && nowNanos - notBeforeNanos < 0;
  }

  boolean isTooLate(long nowNanos) {
    return nowNanos - deadlineNanos > 0;
  }

  int lengthIn() {
    return into == null ? 0 : into.limit();
  }

  int lengthOut() {
    return from == null ? 0 : from.limit();
  }
}
