package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.DataIn;
import io.sandrift.iscsi.pdu.DataOut;
import io.sandrift.iscsi.pdu.LogoutRequest;
import io.sandrift.iscsi.pdu.LogoutResponse;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.NopOut;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.ReadyToTransfer;
import io.sandrift.iscsi.pdu.Reject;
import io.sandrift.iscsi.pdu.ScsiCommand.Attribute;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.TaskManagementRequest;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ScsiStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class SessionTest extends SessionOnAWire {

  // ---- Reading.

  @Test
  void aReadEndsWithADataInThatCarriesItsStatus() {
    device.script = command -> pattern(512);
    receive(read(1, 512));
    DataIn dataIn = only(DataIn.class);
    assertThat(dataIn.last()).isTrue();
    assertThat(dataIn.hasStatus()).isTrue();
    assertThat(dataIn.status()).isZero();
    assertThat(dataIn.residual().count()).isZero();
    assertThat(bytes(dataIn)).isEqualTo(patternBytes(0, 512));
  }

  @Test
  void aLongReadIsCutIntoSegmentsAndSequences() {
    device.script = command -> pattern(5000);
    receive(read(1, 5000));
    List<Pdu> pdus = sent();
    assertThat(pdus).hasSize(5).allMatch(DataIn.class::isInstance);
    List<Long> offsets = new ArrayList<>();
    List<Boolean> ends = new ArrayList<>();
    for (int i = 0; i < pdus.size(); i++) {
      DataIn dataIn = (DataIn) pdus.get(i);
      assertThat(dataIn.dataSn()).isEqualTo(i);
      assertThat(dataIn.hasStatus()).isEqualTo(i == 4);
      offsets.add(dataIn.bufferOffset());
      ends.add(dataIn.last());
    }
    assertThat(offsets).containsExactly(0L, 1024L, 2048L, 3072L, 4096L);
    assertThat(ends).containsExactly(false, true, false, true, true);
  }

  @Test
  void aReadOfMoreThanTheInitiatorExpectsReportsTheOverflow() {
    device.script = command -> pattern(512);
    receive(read(1, 100));
    DataIn dataIn = only(DataIn.class);
    assertThat(bytes(dataIn)).hasSize(100);
    assertThat(dataIn.residual().overflow()).isTrue();
    assertThat(dataIn.residual().count()).isEqualTo(412);
  }

  @Test
  void aReadOfLessThanTheInitiatorExpectsReportsTheUnderflow() {
    device.script = command -> pattern(512);
    receive(read(1, 1000));
    DataIn dataIn = only(DataIn.class);
    assertThat(dataIn.residual().underflow()).isTrue();
    assertThat(dataIn.residual().count()).isEqualTo(488);
  }

  @Test
  void aReadWhoseDataComeLateIsAnsweredWhenTheyAreThere() {
    LateSource source = new LateSource();
    device.script = command -> new Execution.SendData(512, source);
    receive(read(1, 512), nop(2));
    assertThat(only(NopIn.class).initiatorTaskTag()).isEqualTo(2);
    source.complete(Response.GOOD);
    assertThat(bytes(only(DataIn.class))).isEqualTo(patternBytes(0, 512));
  }

  @Test
  void dataThatComeLateAreAskedForAhead() {
    LateSource source = lateRead(5000);
    assertThat(source.reads).hasSize(5);
    source.complete(Response.GOOD);
    assertThat(whole(sent())).isEqualTo(patternBytes(0, 5000));
  }

  @Test
  void dataWhoseBufferAHungDiskKeepsAreReadAgainIntoAnother() {
    LateSource late = new LateSource();
    List<ByteBuf> kept = new ArrayList<>();
    Execution.DataSource source =
        (offset, destination, index, length, listener) -> {
          boolean hangs = offset > 0 && kept.isEmpty();
          if (hangs) {
            kept.add(destination.retainedSlice(index, length));
          }
          late.read(
              offset,
              destination,
              index,
              length,
              response -> {
                kept.forEach(buffer -> buffer.setZero(0, buffer.capacity()));
                listener.done(hangs ? Response.READ_AGAIN : response);
              });
        };
    device.script = command -> new Execution.SendData(3000, source);
    receive(read(1, 3000));

    while (!late.reads.isEmpty()) {
      late.complete(Response.GOOD);
    }

    assertThat(whole(sent())).isEqualTo(patternBytes(0, 3000));
    kept.forEach(ByteBuf::release);
  }

  @Test
  void dataThatComeBeforeTheirTurnWaitForIt() {
    LateSource source = lateRead(3000);
    source.completeLast(Response.GOOD);
    source.completeLast(Response.GOOD);
    assertThat(sent()).isEmpty();
    source.completeLast(Response.GOOD);
    assertThat(whole(sent())).isEqualTo(patternBytes(0, 3000));
  }

  @Test
  void dataThatAreThereBehindSomeThatAreNotWaitForThem() {
    LateSource late = new LateSource();
    Execution.DataSource source =
        (offset, destination, index, length, listener) -> {
          late.read(offset, destination, index, length, listener);
          if (offset > 0) {
            late.completeLast(Response.GOOD);
          }
        };
    device.script = command -> new Execution.SendData(3000, source);
    receive(read(1, 3000));
    assertThat(sent()).isEmpty();
    late.complete(Response.GOOD);
    assertThat(whole(sent())).isEqualTo(patternBytes(0, 3000));
  }

  @Test
  void aFailureIsToldInItsTurnAndWhatCameBehindItIsDropped() {
    LateSource source = lateRead(3000);
    source.completeLast(Response.GOOD);
    source.completeLast(new Response(ScsiStatus.BUSY, new byte[0]));
    assertThat(sent()).isEmpty();
    source.completeLast(Response.GOOD);
    List<Pdu> pdus = sent();
    assertThat(pdus).hasSize(2);
    assertThat(bytes(pdus.get(0))).isEqualTo(patternBytes(0, 1024));
    assertThat(((ScsiResponse) pdus.get(1)).status()).isEqualTo(ScsiStatus.BUSY.wireValue());
  }

  @Test
  void anAbortedReadDropsWhatCameBeforeItsTurn() {
    LateSource source = lateRead(3000);
    source.completeLast(Response.GOOD);
    receive(abortTask(2, 1));
    assertThat(sent()).isEmpty();
    source.complete(Response.GOOD);
    only(TaskManagementResponse.class);
  }

  @Test
  void aReadThatFailsEndsWithItsSenseData() {
    Response failure = new Response(ScsiStatus.CHECK_CONDITION, new byte[] {0x70, 0, 3});
    device.script =
        command -> new Execution.SendData(512, (o, d, i, l, listener) -> listener.done(failure));
    receive(read(1, 512));
    ScsiResponse response = only(ScsiResponse.class);
    assertThat(response.status()).isEqualTo(2);
    assertThat(bytes(response)).containsExactly(0, 3, 0x70, 0, 3);
  }

  @Test
  void aReadOfNothingBehindOneThatTheChannelHeldUpIsAnsweredOnce() {
    device.script = command -> pattern(512);
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    receive(read(1, 512, nextCmdSn++, Attribute.ORDERED), read(2, 0));
    assertThat(sent()).isEmpty();
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    session.writable();
    assertThat(sent())
        .satisfiesExactly(
            pdu -> assertThat(((DataIn) pdu).initiatorTaskTag()).isEqualTo(1),
            pdu -> assertThat(((ScsiResponse) pdu).initiatorTaskTag()).isEqualTo(2));
  }

  @Test
  void readsThatWaitForTheChannelContinueOldestFirst() {
    device.script = command -> pattern(512);
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    receive(read(3, 512), read(1, 512), read(2, 512));
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    session.writable();
    assertThat(sent()).map(pdu -> ((DataIn) pdu).initiatorTaskTag()).containsExactly(3, 1, 2);
  }

  // ---- Writing.

  @Test
  void aWriteWhoseDataAreAllImmediateNeedsNoR2T() {
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(1000, sink);
    receive(write(1, 1000, true, 0, 1000));
    assertThat(only(ScsiResponse.class).status()).isZero();
    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 1000));
  }

  @Test
  void aWriteAsksForTheRestWithAsManyR2TsAsWereAgreed() {
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(7000, sink);
    receive(write(1, 7000, true, 0, 500));
    List<Pdu> pdus = sent();
    assertThat(pdus).hasSize(2);
    ReadyToTransfer first = (ReadyToTransfer) pdus.get(0);
    ReadyToTransfer second = (ReadyToTransfer) pdus.get(1);
    assertThat(first.bufferOffset()).isEqualTo(500);
    assertThat(first.desiredLength()).isEqualTo(MAX_BURST);
    assertThat(second.bufferOffset()).isEqualTo(500 + MAX_BURST);
    assertThat(second.targetTransferTag())
        .isNotEqualTo(first.targetTransferTag())
        .isNotEqualTo(BasicHeader.RESERVED_TAG);

    receive(dataOut(1, first.targetTransferTag(), 0, 500, MAX_BURST, true));
    ReadyToTransfer third = only(ReadyToTransfer.class);
    receive(dataOut(1, second.targetTransferTag(), 0, 500 + MAX_BURST, MAX_BURST, true));
    ReadyToTransfer fourth = only(ReadyToTransfer.class);
    assertThat(fourth.desiredLength()).isEqualTo(7000 - 500 - 3 * MAX_BURST);
    receive(dataOut(1, third.targetTransferTag(), 0, (int) third.bufferOffset(), MAX_BURST, true));
    receive(dataOut(1, fourth.targetTransferTag(), 0, (int) fourth.bufferOffset(), 356, true));
    assertThat(only(ScsiResponse.class).status()).isZero();
    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 7000));
  }

  @Test
  void unsolicitedDataAreTakenUpToTheFirstBurst() {
    session = session(false, true, 1);
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(1024, sink);
    receive(
        write(1, 1024, false, 0, 200),
        dataOut(1, BasicHeader.RESERVED_TAG, 0, 200, 400, false),
        dataOut(1, BasicHeader.RESERVED_TAG, 1, 600, 424, true));
    assertThat(only(ScsiResponse.class).status()).isZero();
    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 1024));
  }

  @Test
  void unsolicitedDataThatWereNotAgreedOnEndTheCommand() {
    device.script = command -> new Execution.ReceiveData(1024, new Collector());
    receive(write(1, 1024, true, 0, 0));
    only(ReadyToTransfer.class);
    receive(dataOut(1, BasicHeader.RESERVED_TAG, 0, 0, 1024, true));
    assertSense(only(ScsiResponse.class), 0x0b, 0x0c, 0x0c);
  }

  @Test
  void immediateDataThatWereNotAgreedOnEndTheCommand() {
    session = session(true, false, 1);
    device.script = command -> new Execution.ReceiveData(512, new Collector());
    receive(write(1, 512, true, 0, 512));
    assertSense(only(ScsiResponse.class), 0x0b, 0x0c, 0x0c);
  }

  @Test
  void dataOutAtAWrongOffsetEndTheCommandAndWriteNothing() {
    assertThatDataOutIsRefused(r2t -> dataOut(1, r2t.targetTransferTag(), 0, 512, 512, true));
  }

  @Test
  void dataOutWithAWrongDataSnEndTheCommand() {
    assertThatDataOutIsRefused(r2t -> dataOut(1, r2t.targetTransferTag(), 7, 0, 1024, true));
  }

  @Test
  void dataOutBeyondWhatWasAskedForEndTheCommand() {
    assertThatDataOutIsRefused(r2t -> dataOut(1, r2t.targetTransferTag(), 0, 0, 1025, true));
  }

  @Test
  void aSequenceThatEndsTooEarlyEndsTheCommand() {
    assertThatDataOutIsRefused(r2t -> dataOut(1, r2t.targetTransferTag(), 0, 0, 512, true));
  }

  @Test
  void dataOutWithATagThatNoR2THadEndTheCommand() {
    assertThatDataOutIsRefused(r2t -> dataOut(1, r2t.targetTransferTag() + 1, 0, 0, 1024, true));
  }

  private void assertThatDataOutIsRefused(Function<ReadyToTransfer, DataOut> wrong) {
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(1024, sink);
    receive(write(1, 1024, true, 0, 0));
    receive(wrong.apply(only(ReadyToTransfer.class)));
    assertSense(only(ScsiResponse.class), 0x0b, 0x0c, 0x0d);
    assertThat(sink.bytes()).isEmpty();
    assertThat(sink.isDiscarded).isTrue();
  }

  @Test
  void dataOfACommandThatIsOverArePassedOver() {
    receive(dataOut(99, 5, 0, 0, 512, true), nop(2));
    assertThat(only(NopIn.class).initiatorTaskTag()).isEqualTo(2);
  }

  // ---- Order.

  @Test
  void aCommandOutsideOfTheWindowIsIgnored() {
    device.script = command -> pattern(1);
    receive(read(1, 1, DEPTH + 1, Attribute.SIMPLE));
    assertThat(sent()).isEmpty();
    assertThat(device.commands).isEmpty();
  }

  @Test
  void aCommandAheadOfItsTurnWaitsForTheMissingOne() {
    device.script = command -> pattern(1);
    receive(read(2, 1, 2, Attribute.SIMPLE));
    assertThat(sent()).isEmpty();
    receive(read(1, 1, 1, Attribute.SIMPLE));
    List<Pdu> pdus = sent();
    assertThat(pdus).extracting(Pdu::initiatorTaskTag).containsExactly(1, 2);
  }

  @Test
  void theWindowClosesWhileCommandsAreInFlight() {
    LateSource source = new LateSource();
    device.script = command -> new Execution.SendData(1, source);
    for (int i = 1; i <= DEPTH; i++) {
      receive(read(i, 1));
    }
    receive(nop(9));
    NopIn nopIn = only(NopIn.class);
    assertThat(nopIn.maxCmdSn()).isEqualTo(nopIn.expCmdSn() - 1);
  }

  @Test
  void pdusOtherThanCommandsLeaveTheWindowOpen() {
    device.script = command -> new Execution.SendData(1, new LateSource());
    receive(read(1, 1));
    NopIn last = null;
    for (int i = 0; i < 2 * DEPTH; i++) {
      receive(new NopOut(false, 0, 9, BasicHeader.RESERVED_TAG, nextCmdSn++, 0, data(0, 0)));
      last = only(NopIn.class);
    }
    assertThat(last.maxCmdSn() - last.expCmdSn() + 1).isEqualTo(DEPTH - 1);
    receive(read(1, 1));
    Reject refused = only(Reject.class);
    assertThat(refused.reason()).isEqualTo(Reject.TASK_IN_PROGRESS);
    assertThat(refused.maxCmdSn() - refused.expCmdSn() + 1).isEqualTo(DEPTH - 1);
  }

  @Test
  void anOrderedCommandWaitsForAllBeforeItAndHoldsUpAllBehindIt() {
    LateSource first = new LateSource();
    LateSource ordered = new LateSource();
    device.script =
        command -> new Execution.SendData(1, device.commands.size() == 1 ? first : ordered);
    receive(
        read(1, 1, 1, Attribute.SIMPLE),
        read(2, 1, 2, Attribute.ORDERED),
        read(3, 1, 3, Attribute.SIMPLE));
    assertThat(device.commands).hasSize(1);
    first.complete(Response.GOOD);
    assertThat(device.commands).hasSize(2);
    device.script = command -> pattern(1);
    ordered.complete(Response.GOOD);
    List<Pdu> pdus = sent();
    assertThat(pdus).extracting(Pdu::initiatorTaskTag).containsExactly(1, 2, 3);
  }

  @Test
  void aHeadOfQueueCommandWaitsForNobody() {
    LateSource late = new LateSource();
    device.script = command -> new Execution.SendData(1, late);
    receive(read(1, 1, 1, Attribute.ORDERED), read(2, 1, 2, Attribute.SIMPLE));
    device.script = command -> pattern(1);
    receive(read(3, 1, 3, Attribute.HEAD_OF_QUEUE));
    assertThat(only(DataIn.class).initiatorTaskTag()).isEqualTo(3);
  }

  @Test
  void aTagThatIsInUseIsRejected() {
    device.script = command -> new Execution.SendData(1, new LateSource());
    receive(read(1, 1));
    receive(read(1, 1));
    Reject reject = only(Reject.class);
    assertThat(reject.reason()).isEqualTo(Reject.TASK_IN_PROGRESS);
  }

  // ---- Task management.

  @Test
  void abortTaskIsAnsweredWhenTheTasksInputAndOutputHaveEnded() {
    LateSource late = lateRead(512);
    receive(abortTask(2, 1));
    assertThat(sent()).isEmpty();
    late.complete(Response.GOOD);
    assertThat(only(TaskManagementResponse.class).response())
        .isEqualTo(TaskManagementResponse.FUNCTION_COMPLETE);
  }

  @Test
  void abortTaskSaysWhenThereIsNoSuchTask() {
    receive(abortTask(2, 77));
    assertThat(only(TaskManagementResponse.class).response())
        .isEqualTo(TaskManagementResponse.TASK_DOES_NOT_EXIST);
  }

  @Test
  void anAbortedWriteIsNeverFinished() {
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(1024, sink);
    receive(write(1, 1024, true, 0, 0));
    only(ReadyToTransfer.class);
    receive(abortTask(2, 1));
    only(TaskManagementResponse.class);
    assertThat(sink.isDiscarded).isTrue();
    assertThat(sink.isFinished).isFalse();
  }

  @Test
  void resetThatDoesNotReachOtherServersIsRejected() {
    device.isCutOff = true;
    receive(
        new TaskManagementRequest(
            true, TaskManagementRequest.LOGICAL_UNIT_RESET, 0, 9, -1, 1, 0, 0, 0));
    assertThat(only(TaskManagementResponse.class).response())
        .isEqualTo(TaskManagementResponse.FUNCTION_REJECTED);
  }

  @Test
  void aTaskThatAnotherNexusEndsIsAnsweredAsSoonAsNoneOfItsIoIsInFlight() {
    LateSource late = lateRead(512);
    CompletableFuture<Void> quiet = device.listener.abortTasks();
    channel.runPendingTasks();
    assertThat(quiet).as("the read is still in flight").isNotDone();
    assertThat(sent()).isEmpty();
    late.complete(Response.GOOD);
    channel.runPendingTasks();
    assertThat(quiet).isCompleted();
    ScsiResponse response = only(ScsiResponse.class);
    assertThat(response.initiatorTaskTag()).isEqualTo(1);
    assertThat(response.status()).isEqualTo(ScsiStatus.TASK_ABORTED.wireValue());
  }

  @Test
  void allTasksThatAnotherNexusEndsAreAnsweredAndTheWindowIsOpenAgain() {
    device.script = command -> new Execution.ReceiveData(1024, new Collector());
    for (int tag = 1; tag <= DEPTH; tag++) {
      receive(write(tag, 1024, true, 0, 0));
    }
    int before = ((ReadyToTransfer) sent().get(DEPTH - 1)).maxCmdSn();
    device.listener.abortTasks();
    channel.runPendingTasks();
    List<Pdu> answers = sent();
    assertThat(answers)
        .hasSize(DEPTH)
        .allSatisfy(
            pdu -> {
              ScsiResponse response = (ScsiResponse) pdu;
              assertThat(response.status()).isEqualTo(ScsiStatus.TASK_ABORTED.wireValue());
              assertThat(response.expDataSn()).as("an R2T was sent").isEqualTo(1);
            });
    assertThat(((ScsiResponse) answers.get(DEPTH - 1)).maxCmdSn()).isEqualTo(before + DEPTH);
  }

  @Test
  void abortTaskFindsATaskThatAnotherNexusHasEndedAndThatIsNotQuietYet() {
    LateSource late = lateRead(512);
    device.listener.abortTasks();
    channel.runPendingTasks();
    receive(abortTask(2, 1));
    assertThat(sent()).isEmpty();
    late.complete(Response.GOOD);
    channel.runPendingTasks();
    List<Pdu> answers = sent();
    assertThat(answers).hasSize(2);
    assertThat(((ScsiResponse) answers.get(0)).status())
        .isEqualTo(ScsiStatus.TASK_ABORTED.wireValue());
    assertThat(((TaskManagementResponse) answers.get(1)).response())
        .isEqualTo(TaskManagementResponse.FUNCTION_COMPLETE);
  }

  @Test
  void aSessionHasNotEndedWhileIoOfAnAbortedTaskIsInFlight() {
    LateSource late = lateRead(512);
    receive(abortTask(2, 1));
    session.close("the connection is lost");
    assertThat(session.whenEnded()).isNotDone();
    late.complete(Response.GOOD);
    channel.runPendingTasks();
    assertThat(session.whenEnded()).isCompleted();
  }

  @Test
  void aResetWaitsForTheIoOfATaskThatWasAbortedBefore() {
    LateSource late = lateRead(512);
    receive(
        abortTask(2, 1),
        new TaskManagementRequest(
            true, TaskManagementRequest.LOGICAL_UNIT_RESET, 0, 9, -1, 2, 0, 0, 0));
    assertThat(sent()).isEmpty();
    late.complete(Response.GOOD);
    assertThat(sent()).hasSize(2).allMatch(TaskManagementResponse.class::isInstance);
  }

  @Test
  void aResetEndsTheTasksBeforeItAndNoneThatComeAfterIt() {
    LateSource before = new LateSource();
    LateSource after = new LateSource();
    device.script =
        command -> new Execution.SendData(1, device.commands.size() == 1 ? before : after);
    receive(
        read(1, 1),
        new TaskManagementRequest(
            true, TaskManagementRequest.LOGICAL_UNIT_RESET, 0, 9, -1, 1, 0, 0, 0),
        read(2, 1));
    assertThat(sent()).as("the reset waits for the I/O of what it ended").isEmpty();
    before.complete(Response.GOOD);
    assertThat(only(TaskManagementResponse.class).response())
        .isEqualTo(TaskManagementResponse.FUNCTION_COMPLETE);
    after.complete(Response.GOOD);
    assertThat(only(DataIn.class).initiatorTaskTag()).isEqualTo(2);
  }

  // ---- The rest.

  @Test
  void aNopOutIsAnsweredWithItsData() {
    receive(
        new NopOut(
            true,
            0,
            5,
            BasicHeader.RESERVED_TAG,
            1,
            0,
            Unpooled.wrappedBuffer(patternBytes(0, 33))));
    assertThat(bytes(only(NopIn.class))).isEqualTo(patternBytes(0, 33));
  }

  @Test
  void aLogoutIsAnsweredAndTheConnectionClosed() {
    receive(new LogoutRequest(true, LogoutRequest.CLOSE_SESSION, 5, 0, 1, 0));
    assertThat(only(LogoutResponse.class).response()).isEqualTo(LogoutResponse.CLOSED);
    assertThat(channel.isOpen()).isFalse();
    assertThat(hasEnded).isTrue();
  }

  @Test
  void aLogoutOfAnotherConnectionIsRefused() {
    receive(new LogoutRequest(true, LogoutRequest.CLOSE_CONNECTION, 5, 17, 1, 0));
    assertThat(only(LogoutResponse.class).response()).isEqualTo(LogoutResponse.CID_NOT_FOUND);
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void aLostConnectionEndsTheSessionOnlyWhenItsInputAndOutputHaveEnded() {
    LateSource late = lateRead(512);
    session.close("the connection was lost");
    assertThat(session.whenEnded()).isNotDone();
    late.complete(Response.GOOD);
    assertThat(session.whenEnded()).isDone();
    assertThat(device.isClosed).isTrue();
  }
}
