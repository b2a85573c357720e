package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.codec.PduFault;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.DataIn;
import io.sandrift.iscsi.pdu.DataOut;
import io.sandrift.iscsi.pdu.InitiatorPdu;
import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.iscsi.pdu.LoginRequest;
import io.sandrift.iscsi.pdu.LoginStage;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.ReadyToTransfer;
import io.sandrift.iscsi.pdu.Reject;
import io.sandrift.iscsi.pdu.ScsiCommand;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.SnackRequest;
import io.sandrift.iscsi.pdu.TextRequest;
import io.sandrift.iscsi.pdu.TextResponse;
import io.sandrift.server.scsi.task.Execution;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What a session refuses, and how: the initiator learns which PDU was wrong, and the session
 * continues.
 */
@Tag("S11")
class RefusalTest extends SessionOnAWire {

  @Test
  void aPduThatMeansNothingIsSentBackAndTheNextOneServed() {
    byte[] header = header(nop(77));
    fault(PduFault.Kind.UNKNOWN_OPCODE, header);
    Reject reject = only(Reject.class);
    assertThat(reject.reason()).isEqualTo(Reject.COMMAND_NOT_SUPPORTED);
    assertThat(bytes(reject)).isEqualTo(header);
    fault(PduFault.Kind.INVALID_FIELD, header);
    assertThat(only(Reject.class).reason()).isEqualTo(Reject.INVALID_PDU_FIELD);
    receive(nop(2));
    only(NopIn.class);
  }

  @Test
  void aConnectionWhosePdusCannotBeToldApartIsClosed() {
    fault(PduFault.Kind.HEADER_DIGEST, header(nop(1)));
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void damagedDataOfAWriteEndTheWriteAlone() {
    device.script = command -> new Execution.ReceiveData(1000, new Collector());
    receive(write(1, 1000, true, 0, 0));
    ReadyToTransfer r2t = only(ReadyToTransfer.class);
    DataOut damaged = dataOut(1, r2t.targetTransferTag(), 0, 0, 1000, true);
    fault(PduFault.Kind.DATA_DIGEST, header(damaged));
    damaged.release();
    assertThat(sent())
        .satisfiesExactly(
            pdu -> assertThat(((Reject) pdu).reason()).isEqualTo(Reject.DATA_DIGEST_ERROR),
            pdu -> assertSense((ScsiResponse) pdu, 0x0b, 0x47, 0x05));
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void damagedDataOfACommandEndTheSessionAsItsNumberIsLost() {
    fault(PduFault.Kind.DATA_DIGEST, header(read(1, 512)));
    assertThat(only(Reject.class).reason()).isEqualTo(Reject.DATA_DIGEST_ERROR);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aRequestToSendAgainIsRefused() {
    receive(new SnackRequest(0, 0, 1, BasicHeader.RESERVED_TAG, 0, 0, 0));
    assertThat(only(Reject.class).reason()).isEqualTo(Reject.SNACK_REJECT);
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void aSecondLoginOverTheConnectionEndsIt() {
    receive(
        new LoginRequest(
            true,
            false,
            LoginStage.LOGIN_OPERATIONAL_NEGOTIATION,
            LoginStage.FULL_FEATURE_PHASE,
            0,
            0,
            new Isid(1),
            0,
            1,
            0,
            1,
            0,
            Unpooled.EMPTY_BUFFER));
    assertThat(only(Reject.class).reason()).isEqualTo(Reject.PROTOCOL_ERROR);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void immediateCommandsPastTheirLimitAreRefused() {
    device.script = command -> new Execution.SendData(1, new LateSource());
    for (int i = 0; i < DEPTH + 2; i++) {
      receive(immediate(read(i, 1)));
    }
    assertThat(sent()).isEmpty();
    receive(immediate(read(99, 1)));
    assertThat(only(Reject.class).reason()).isEqualTo(Reject.IMMEDIATE_COMMAND_REJECT);
  }

  @Test
  void discoverySessionListsTargetsButHasNoDisk() {
    isDiscovery = true;
    session = session(true, true, 1);
    receive(read(1, 512));
    assertThat(only(Reject.class).reason()).isEqualTo(Reject.PROTOCOL_ERROR);
    receive(text(false, 2, "SendTargets=All\0"));
    TextResponse answer = only(TextResponse.class);
    assertThat(answer.initiatorTaskTag()).isEqualTo(7);
    assertThat(answer.last()).isTrue();
    receive(nop(3));
    only(NopIn.class);
  }

  @Test
  void malformedTextRequestIsRejected() {
    receive(text(true, 1, "no pair at all"));
    only(Reject.class);
    device.script = command -> pattern(8);
    receive(read(1, 8));
    only(DataIn.class);
  }

  @Test
  void nothingIsAnsweredOnceTheSessionIsClosed() {
    session.close("the test says so");
    device.script = command -> pattern(8);
    receive(read(1, 8), write(2, 1000, true, 0, 500));
    fault(PduFault.Kind.UNKNOWN_OPCODE, header(nop(1)));
    assertThat(sent()).isEmpty();
    assertThat(device.commands).isEmpty();
  }

  private void fault(PduFault.Kind kind, byte[] header) {
    session.beginBatch();
    session.receive(new PduFault(kind, "the test says so", header));
    session.endBatch();
    channel.runPendingTasks();
  }

  private static byte[] header(InitiatorPdu pdu) {
    byte[] header = new byte[BasicHeader.BYTES];
    pdu.encodeHeader(Unpooled.wrappedBuffer(header), 0);
    return header;
  }

  private TextRequest text(boolean immediate, int cmdSn, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    return new TextRequest(
        immediate,
        true,
        false,
        0,
        7,
        BasicHeader.RESERVED_TAG,
        cmdSn,
        0,
        allocator.directBuffer().writeBytes(bytes));
  }

  private static ScsiCommand immediate(ScsiCommand command) {
    return new ScsiCommand(
        true,
        command.last(),
        command.read(),
        command.write(),
        command.attribute(),
        command.lun(),
        command.initiatorTaskTag(),
        command.expectedDataTransferLength(),
        command.bidirectionalReadLength(),
        1,
        0,
        command.cdb(),
        command.data());
  }
}
