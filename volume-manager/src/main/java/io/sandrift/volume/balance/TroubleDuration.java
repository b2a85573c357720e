package io.sandrift.volume.balance;

/**
 * Measures how long a problem, such as an overload, has lasted. A reading without the problem
 * reduces the duration, but doesn't reset it.
 */
final class TroubleDuration {

  /** After a pause of the planner, one reading must not count for all of it. */
  private static final double MAX_STEP_SECONDS = 4;

  private double seconds;
  private double notedAt = Double.NaN;
  private double beganAt;

  void note(boolean isTrouble, double now) {
    double passed = Double.isNaN(notedAt) ? 0 : Math.min(MAX_STEP_SECONDS, now - notedAt);
    beganAt = seconds == 0 ? now - passed : beganAt;
    notedAt = now;
    seconds =
        Math.max(0, Math.min(PlannerRun.SETTLE_SECONDS, seconds + (isTrouble ? passed : -passed)));
  }

  double seconds() {
    return seconds;
  }

  boolean hasLasted() {
    return seconds >= PlannerRun.SETTLE_SECONDS;
  }

  /** The seconds since it began. */
  double age(double now) {
    return now - beganAt;
  }
}
