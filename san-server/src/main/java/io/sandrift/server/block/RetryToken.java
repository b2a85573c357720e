package io.sandrift.server.block;

/**
 * Lets a COMPARE AND WRITE be resent to a replicated partition, yet executed only once.
 *
 * @param number unique among the requests of one login
 * @param inDoubtSince the epoch of the first attempt that may have been executed; 0 if there was
 *     none
 */
public record RetryToken(long number, long inDoubtSince) {
  public boolean isInDoubt() {
    return inDoubtSince != 0;
  }
}
