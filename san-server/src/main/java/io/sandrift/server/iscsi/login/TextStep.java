package io.sandrift.server.iscsi.login;

import io.netty.buffer.ByteBuf;

/**
 * Tells the session how to answer an iSCSI text request: with a text response, or with a Reject.
 */
public sealed interface TextStep {

  /**
   * Send a text response with these fields.
   *
   * @param last the F bit: the exchange is over
   * @param more the C bit: the text continues in the next response
   * @param targetTransferTag for the initiator to continue with, or the reserved tag when it is
   *     over
   * @param data owned by the caller
   */
  record Reply(boolean last, boolean more, int targetTransferTag, ByteBuf data)
      implements TextStep {}

  /**
   * Send a Reject. The exchange is over.
   *
   * @param reason one of {@link io.sandrift.iscsi.pdu.Reject}'s
   * @param detail for the log
   */
  record Refused(int reason, String detail) implements TextStep {}
}
