package io.sandrift.volume.api.repartition;

import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A repartition plan that runs or has run, without its moves.
 *
 * @param moves how many it has
 * @param bytesPerSecond the limit on the combined copy rate; 0 for no limit
 * @param by the user who started it
 * @param note describes the failure or the outcome; may be empty
 */
public record PlanRunView(
    long id,
    String purpose,
    OpenEnum<State> state,
    int moves,
    long bytes,
    long bytesPerSecond,
    String by,
    Instant created,
    String note,
    @Nullable Instant ended) {

  /** The values of {@link io.sandrift.volume.repartition.PlanState}, as the API writes them. */
  public enum State {
    RUNNING,
    PAUSED,
    GOING_BACK,
    DONE,
    CANCELLED,
    FAILED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Whether nothing more will happen. */
  public boolean hasEnded() {
    return state.is(State.DONE) || state.is(State.CANCELLED) || state.is(State.FAILED);
  }
}
