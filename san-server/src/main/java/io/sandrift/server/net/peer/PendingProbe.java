package io.sandrift.server.net.peer;

import java.util.function.LongConsumer;

/**
 * A ping whose round trip is timed.
 *
 * @param onAnswer gets the round trip in nanoseconds
 */
record PendingProbe(long sentNanos, LongConsumer onAnswer) implements PendingRequest {

  @Override
  public void answered(AnswerFrame answer) {
    answer.release();
    onAnswer.accept(System.nanoTime() - sentNanos);
  }

  @Override
  public void cutOff() {}
}
