package io.sandrift.server.distribution.policy;

import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;

/**
 * An estimate of how much load a session will add to the server that it is moved to. It is
 * expressed as pressure, a normalised load for which 0 is idle and 1 is saturated.
 *
 * @param expected the best estimate
 * @param atMost with a safety margin; a move must be worthwhile even then
 */
record AddedPressure(double expected, double atMost) {

  /** A move must gain a tenth of the load that it transfers; swapping two loads gains nothing. */
  private static final double SAFETY_FACTOR = 1.1;

  /** Waits vary more than commands in flight do. */
  private static final double SAFETY_FACTOR_FOR_WAITS = 1.5;

  /**
   * Estimates from the two servers' knees (the queue depths at which they saturate). This suits
   * servers whose clients don't wait.
   */
  static AddedPressure byKnees(double leaving, Sample source, Sample destination) {
    double knees = CandidateServers.bounded(source.knee() / destination.knee());
    // A server that was never loaded doesn't know its knee, so don't rely on that knee being
    // larger.
    return new AddedPressure(leaving * knees, SAFETY_FACTOR * leaving * Math.max(1, knees));
  }

  /**
   * Estimates from the pressure that a command causes at each server. A destination that has had
   * too few commands to show that counts as equal to the source, or to a healthy source.
   */
  static AddedPressure byWaits(double leaving, LoadEstimate from, LoadEstimate to) {
    double commands = leaving / from.pressurePerCommand();
    Impairment impairment = from.load().impairment();
    double expected;
    if (to.outstanding() >= commands / 2) {
      expected = commands * to.pressurePerCommand();
    } else {
      expected = impairment == null ? leaving : leaving * CandidateServers.capacity(impairment);
    }
    return new AddedPressure(expected, SAFETY_FACTOR_FOR_WAITS * expected);
  }
}
