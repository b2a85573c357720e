package io.sandrift.client;

import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.SerialNumber;

/**
 * Tracks a session's sequence numbers at the initiator: the next CmdSN, the end of the command
 * window, and the expected StatSN (RFC 7143 clause 4.2.2). Task tags belong to the device, and
 * continue from one session to the next.
 */
final class SessionNumbers {

  private int cmdSn;
  private int maxCmdSn;
  private int expStatSn;
  private int lastTag;

  /** Starts from the numbers with which a login ended. */
  void begin(int firstCmdSn, int firstMaxCmdSn, int firstExpStatSn) {
    cmdSn = firstCmdSn;
    maxCmdSn = firstMaxCmdSn;
    expStatSn = firstExpStatSn;
  }

  /** Whether the command window allows another command. */
  boolean isWindowOpen() {
    return !SerialNumber.isBefore(maxCmdSn, cmdSn);
  }

  /** Returns the next command number, for PDUs that don't advance it. */
  int cmdSn() {
    return cmdSn;
  }

  /** Returns the next command number and advances it. */
  int takeCmdSn() {
    return cmdSn++;
  }

  int expStatSn() {
    return expStatSn;
  }

  /** A status was received. */
  void status(int statSn) {
    expStatSn = statSn + 1;
  }

  /** Updates the command window with the target's numbers. */
  void window(int expCmdSn, int newMaxCmdSn) {
    // Clause 4.2.2.1: ignore a window that ends before it begins, or moves backwards.
    if (!SerialNumber.isBefore(newMaxCmdSn, expCmdSn - 1)
        && SerialNumber.isBefore(maxCmdSn, newMaxCmdSn)) {
      maxCmdSn = newMaxCmdSn;
    }
  }

  /** Returns a task tag that no task in flight uses. */
  int nextTag() {
    lastTag++;
    if (lastTag == BasicHeader.RESERVED_TAG) {
      lastTag = 1;
    }
    return lastTag;
  }
}
