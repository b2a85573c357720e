package io.sandrift.server.block;

/**
 * What lets a COMPARE AND WRITE be sent to a replicated partition again, and be carried out once.
 *
 * @param number no other request of the same login has it
 * @param inDoubtSince the epoch of the first attempt that may have been carried out; 0 if there was
 *     none
 */
public record RetryToken(long number, long inDoubtSince) {
  public boolean isInDoubt() {
    return inDoubtSince != 0;
  }
}
