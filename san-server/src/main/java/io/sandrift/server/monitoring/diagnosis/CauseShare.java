package io.sandrift.server.monitoring.diagnosis;

/**
 * One result of diagnosing a slow volume: a cause, the share of the volume's time that it accounts
 * for, and advice.
 *
 * @param share of the volume's time, 0 to 1
 * @param subject the neighbour, the server, or the two servers; empty if there is none
 * @param summary what was seen
 * @param advice what to do
 */
public record CauseShare(Cause cause, double share, String subject, String summary, String advice) {

  CauseShare withShare(double other) {
    return new CauseShare(cause, other, subject, summary, advice);
  }
}
