package io.sandrift.server.replication.repartition;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.repartition.Move;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which moves of partitions between servers have failed, and when each may be retried.
 * The backoff grows with each attempt. Used by one thread.
 */
final class MoveFailures {

  private static final long FIRST_PAUSE_MILLIS = 250;
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

  private record Place(VolumeId volume, int partition) {}

  /**
   * A move's failure.
   *
   * @param attempts the number of failed attempts
   * @param what the whole sentence, which ends with {@code reason}
   */
  record MoveFailure(int attempts, long notBeforeNanos, String what, String reason) {}

  private final LongSupplier nanoTime;
  private final Map<Place, MoveFailure> troubles = new HashMap<>();

  MoveFailures(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** The move's last failure; null if there was none. */
  @Nullable MoveFailure with(Move move) {
    return troubles.get(place(move));
  }

  /** The move's last failure, if it is too early to try again. */
  @Nullable MoveFailure holdingUp(Move move) {
    MoveFailure trouble = with(move);
    return trouble != null && nanoTime.getAsLong() - trouble.notBeforeNanos() < 0 ? trouble : null;
  }

  MoveFailure failed(Move move, String reason) {
    MoveFailure before = with(move);
    int attempts = before == null ? 1 : before.attempts() + 1;
    long pause =
        Math.min(LONGEST_PAUSE.toMillis(), FIRST_PAUSE_MILLIS << Math.min(attempts - 1, 10));
    String what =
        "partition "
            + move.partition()
            + " of volume '"
            + move.volume()
            + "' can't move from "
            + move.from()
            + " to "
            + move.to()
            + " yet: "
            + reason;
    long notBefore = nanoTime.getAsLong() + Duration.ofMillis(pause).toNanos();
    MoveFailure trouble = new MoveFailure(attempts, notBefore, what, reason);
    troubles.put(place(move), trouble);
    return trouble;
  }

  /** The move was made, or its plan has failed. */
  void forget(Move move) {
    troubles.remove(place(move));
  }

  void forgetAll() {
    troubles.clear();
  }

  private static Place place(Move move) {
    return new Place(move.volumeId(), move.partition());
  }
}
