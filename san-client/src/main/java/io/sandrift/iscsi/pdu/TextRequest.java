package io.sandrift.iscsi.pdu;

import io.netty.buffer.ByteBuf;

/**
 * The iSCSI Text Request PDU, with which an initiator sends {@code key=value} pairs after the
 * login, for example to discover targets (RFC 7143 clause 11.10).
 *
 * <p>The header has the flags F and C at byte 1, the LUN at 8, the initiator task tag at 16, the
 * target transfer tag at 20, CmdSN at 24, and ExpStatSN at 28. The data segment holds the pairs.
 *
 * @param last the initiator has no more to say (the F bit)
 * @param more the text continues in the next request (the C bit)
 */
public record TextRequest(
    boolean immediate,
    boolean last,
    boolean more,
    long lun,
    int initiatorTaskTag,
    int targetTransferTag,
    int cmdSn,
    int expStatSn,
    ByteBuf data)
    implements InitiatorPdu {

  static final int CONTINUE = 0x40;

  @Override
  public Opcode opcode() {
    return Opcode.TEXT_REQUEST;
  }

  static TextRequest decode(ByteBuf header, int start, ByteBuf data) {
    return new TextRequest(
        BasicHeader.isImmediate(header, start),
        BasicHeader.isFinal(header, start),
        (header.getByte(start + BasicHeader.FLAGS) & CONTINUE) != 0,
        header.getLong(start + BasicHeader.LUN),
        header.getInt(start + BasicHeader.INITIATOR_TASK_TAG),
        header.getInt(start + BasicHeader.TARGET_TRANSFER_TAG),
        header.getInt(start + BasicHeader.CMD_SN),
        header.getInt(start + BasicHeader.EXP_STAT_SN),
        data);
  }

  @Override
  public void encodeHeader(ByteBuf header, int start) {
    BasicHeader.begin(
        header,
        start,
        Opcode.TEXT_REQUEST,
        immediate,
        (last ? BasicHeader.FINAL : 0) | (more ? CONTINUE : 0));
    header.setLong(start + BasicHeader.LUN, lun);
    header.setInt(start + BasicHeader.INITIATOR_TASK_TAG, initiatorTaskTag);
    header.setInt(start + BasicHeader.TARGET_TRANSFER_TAG, targetTransferTag);
    header.setInt(start + BasicHeader.CMD_SN, cmdSn);
    header.setInt(start + BasicHeader.EXP_STAT_SN, expStatSn);
  }
}
