package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A proposed change of a service's intake. The caller applies it by compare-and-set from {@code
 * before}, and then sends the intake message.
 *
 * @param kind the kind of change
 * @param before the state on which the decision was based
 * @param after the proposed state
 * @param reason a readable sentence
 * @param numbers the inputs of the decision
 */
public record IntakeChange(
    Kind kind, IntakeState before, IntakeState after, String reason, Map<String, Double> numbers) {

  /** The kinds of change. */
  public enum Kind {
    /** The intake names its successor. */
    HAND_OVER,
    /** The intake gives the designation up, and the resource whose time-out ends first takes it. */
    GIVE_UP,
    /** A resource takes the designation by itself, as it is free or its holder is silent. */
    TAKE_OVER
  }

  public IntakeChange {
    numbers = Collections.unmodifiableMap(new TreeMap<>(numbers));
    if (after.epoch() != before.epoch() + 1) {
      throw new IllegalArgumentException(
          "epoch " + after.epoch() + " doesn't follow " + before.epoch());
    }
  }

  /** Returns a copy of this change with another successor. */
  public IntakeChange with(ServerId next) {
    return new IntakeChange(
        kind,
        before,
        before.takenBy(next, after.since()),
        reason + "; its node names " + next,
        numbers);
  }
}
