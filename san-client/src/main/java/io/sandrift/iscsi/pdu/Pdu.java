package io.sandrift.iscsi.pdu;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** One iSCSI protocol data unit (PDU): a message between an initiator and a target. */
public sealed interface Pdu permits InitiatorPdu, TargetPdu {

  Opcode opcode();

  /**
   * The tag that ties requests and responses of one task together; {@link BasicHeader#RESERVED_TAG}
   * for none.
   */
  int initiatorTaskTag();

  /**
   * The data segment, without padding; this PDU owns the one reference. Empty when there is none.
   */
  default ByteBuf data() {
    return Unpooled.EMPTY_BUFFER;
  }

  /**
   * Writes the 48 bytes of the basic header at {@code start}, except for the lengths, without
   * moving the buffer's indices.
   */
  void encodeHeader(ByteBuf header, int start);

  /** Releases the data segment. The PDU's consumer calls this once. */
  default void release() {
    data().release();
  }
}
