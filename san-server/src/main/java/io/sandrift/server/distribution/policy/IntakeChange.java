package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A proposed change of a service's intake, the server that takes its new clients. The caller
 * applies it by compare-and-set from {@code before}, and then announces it to all servers.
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
    /** The intake resigns, and the server whose timeout expires first takes the role. */
    GIVE_UP,
    /** A server takes the role by itself, because the role is vacant or its holder is silent. */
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
