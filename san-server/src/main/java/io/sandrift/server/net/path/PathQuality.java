package io.sandrift.server.net.path;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Classifies one network path as healthy, down, flapping, lossy or dropping large frames, from a
 * small and a large ping in each round. Time is counted in rounds, so a pause of this server is no
 * outage. It does no I/O, and is used by one thread.
 */
final class PathQuality {

  /** The interval between two pings on a path. */
  static final Duration ROUND = Duration.ofMillis(400);

  /** This many silent rounds are an outage: long enough for replicas to fall out of sync. */
  static final int OUTAGE_ROUNDS = 3;

  /** A path that has flapped or lost packets is healthy after a minute without that. */
  static final int RECOVERY_ROUNDS = 150;

  private static final int FLAPS = 3;

  /** This many losses within a minute are about one packet in a hundred. */
  private static final int LOSSES = 6;

  /** Which pings of a round were answered. */
  record Answers(boolean small, boolean large) {}

  private final Deque<Long> losses = new ArrayDeque<>();
  private long round;
  private long silentRounds;
  private long roundsWithoutLarge;
  private long failedRounds;
  private long outageAt;
  private int outages;
  private boolean isLossy;
  private boolean hasAnswered;
  private boolean hasAnsweredLarge;

  /** A host with a smaller MTU never answers large pings, and TCP sends it no large frames. */
  private boolean expectsLarge;

  void note(Answers answers) {
    round++;
    silentRounds = answers.small() || answers.large() ? 0 : silentRounds + 1;
    hasAnswered |= silentRounds == 0;
    hasAnsweredLarge |= answers.large();
    expectsLarge |= answers.large();
    if (answers.large()) {
      roundsWithoutLarge = 0;
    } else if (answers.small() && expectsLarge) {
      roundsWithoutLarge++;
    }
    if (silentRounds == OUTAGE_ROUNDS && hasAnswered) {
      outages++;
      outageAt = round;
    } else if (round - outageAt > RECOVERY_ROUNDS) {
      outages = 0;
    }
    countLosses(answers.small() && answers.large() == expectsLarge);
  }

  /**
   * Tells whether a host answers large pings on any path. If it has long answered none, it has
   * lowered its MTU.
   */
  void compare(boolean passesLargeElsewhere) {
    if (passesLargeElsewhere) {
      expectsLarge = true;
    } else if (roundsWithoutLarge >= RECOVERY_ROUNDS) {
      expectsLarge = false;
      hasAnsweredLarge = false;
      roundsWithoutLarge = 0;
    }
  }

  private void countLosses(boolean hasPassed) {
    if (hasPassed && failedRounds > 0 && failedRounds < OUTAGE_ROUNDS) {
      losses.add(round);
    }
    failedRounds = hasPassed ? 0 : failedRounds + 1;
    losses.removeIf(at -> round - at > RECOVERY_ROUNDS);
    isLossy = losses.size() >= (isLossy ? 2 : LOSSES);
  }

  boolean hasAnswered() {
    return hasAnswered;
  }

  boolean hasAnsweredLargeLately() {
    return hasAnsweredLarge && roundsWithoutLarge < RECOVERY_ROUNDS;
  }

  /** Whether it is clearly better than a faulty path, and not just short of a verdict. */
  boolean isHealthy() {
    return hasAnswered && fault() == null && losses.size() < 2 && outages < 2;
  }

  @Nullable PathFault fault() {
    if (outages >= FLAPS) {
      return PathFault.FLAPPING;
    }
    if (silentRounds >= OUTAGE_ROUNDS) {
      return PathFault.DOWN;
    }
    if (roundsWithoutLarge >= 2 * OUTAGE_ROUNDS) {
      return PathFault.LARGE_FRAMES;
    }
    return isLossy ? PathFault.LOSSY : null;
  }
}
