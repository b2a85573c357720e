package io.sandrift.server.iscsi.session;

import io.sandrift.iscsi.pdu.InitiatorPdu;
import io.sandrift.iscsi.pdu.SerialNumber;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A session's iSCSI command window (RFC 7143 clause 4.2.2.1). It puts commands in CmdSN order, and
 * limits how far ahead the initiator may send. Confined to the session's event loop.
 *
 * <p>The window closes as tasks pile up and opens as they end; its upper end never moves back, as
 * the clause demands.
 */
final class CommandWindow {

  /** What to do with a PDU that has a CmdSN. */
  enum Verdict {
    /** The PDU is next in order: execute it, and then those that {@link #next} returns. */
    DELIVER,
    /** An earlier one is missing; this one was kept for {@link #next}. */
    HELD,
    /** Outside the window, or a duplicate: ignored silently. */
    IGNORE
  }

  private final Map<Integer, InitiatorPdu> held = new HashMap<>();
  private int expCmdSn;
  private int maxCmdSn;
  private long heldBytes;

  /**
   * @param expCmdSn the first command's number
   * @param depth how many commands may be in flight at once, 1 to 65535
   */
  CommandWindow(int expCmdSn, int depth) {
    this.expCmdSn = expCmdSn;
    this.maxCmdSn = expCmdSn + depth - 1;
  }

  int expCmdSn() {
    return expCmdSn;
  }

  int maxCmdSn() {
    return maxCmdSn;
  }

  /** Judges a PDU that is not immediate. */
  Verdict receive(int cmdSn, InitiatorPdu pdu) {
    if (!SerialNumber.isWithin(cmdSn, expCmdSn, maxCmdSn)) {
      return Verdict.IGNORE;
    }
    if (cmdSn == expCmdSn) {
      expCmdSn++;
      return Verdict.DELIVER;
    }
    if (held.putIfAbsent(cmdSn, pdu) != null) {
      return Verdict.IGNORE;
    }
    heldBytes += pdu.data().readableBytes();
    return Verdict.HELD;
  }

  /** The next PDU of those held back, if its turn has come. */
  @Nullable InitiatorPdu next() {
    if (held.isEmpty()) {
      return null;
    }
    InitiatorPdu pdu = held.remove(expCmdSn);
    if (pdu != null) {
      expCmdSn++;
      heldBytes -= pdu.data().readableBytes();
    }
    return pdu;
  }

  /** The data bytes of the PDUs held back. */
  long heldBytes() {
    return heldBytes;
  }

  /** Opens the window for so many commands more. */
  void update(int commands) {
    int candidate = expCmdSn + commands - 1;
    if (SerialNumber.isBefore(maxCmdSn, candidate)) {
      maxCmdSn = candidate;
    }
  }

  /**
   * Shrinks the window to at most this many commands. Only before the initiator is told of the
   * window.
   */
  void narrow(int commands) {
    maxCmdSn = expCmdSn + Math.min(commands - 1, maxCmdSn - expCmdSn);
  }

  /** Releases all PDUs held back. */
  void clear() {
    held.values().forEach(InitiatorPdu::release);
    held.clear();
    heldBytes = 0;
  }
}
