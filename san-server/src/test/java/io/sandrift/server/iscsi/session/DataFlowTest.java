package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.sandrift.iscsi.pdu.DataIn;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.ReadyToTransfer;
import io.sandrift.iscsi.pdu.ScsiCommand.Attribute;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.server.net.DataShare;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;
import io.sandrift.server.scsi.task.ScsiStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A session while others have all the memory that the server has for data. */
@Tag("S11")
class DataFlowTest extends SessionOnAWire {

  private static final int LONG = 40 * 1024;
  private static final Duration SOON = Duration.ofMillis(50);

  private final DataShare others = dataInFlight.share();
  private final LateSink late = new LateSink();
  private long othersBytes;

  @AfterEach
  void end() {
    othersTake(0);
    late.complete();
  }

  // ---- Reading.

  @Test
  void aReadIsAlwaysServedWhenNothingElseIsInFlight() {
    othersTake(dataInFlight.limit());
    LateSource source = lateRead(3000);
    for (int i = 0; i < 3; i++) {
      assertThat(source.reads).as("one piece at a time").hasSize(1);
      source.complete(Response.GOOD);
      channel.runPendingTasks();
    }
    assertThat(whole(sent())).isEqualTo(patternBytes(0, 3000));
  }

  @Test
  void aSecondReadWaitsForTheFirst() {
    othersTake(dataInFlight.limit());
    LateSource first = lateRead(512);
    LateSource second = lateRead(512, 2);
    assertThat(second.reads).isEmpty();
    assertThat(dataInFlight.waits()).isOne();
    first.complete(Response.GOOD);
    channel.runPendingTasks();
    assertThat(second.reads).hasSize(1);
  }

  @Test
  void aReadThatWaitsBehindOneThatIsStuckContinuesWhenOthersGiveMemoryBack() {
    othersTake(dataInFlight.limit());
    lateRead(512);
    LateSource second = lateRead(512, 2);
    pass(SOON);
    assertThat(second.reads).isEmpty();
    othersTake(0);
    pass(SOON);
    assertThat(second.reads).hasSize(1);
  }

  @Test
  void anAbortedReadWaitsNoLonger() {
    othersTake(dataInFlight.limit());
    lateRead(512);
    LateSource second = lateRead(512, 2);
    receive(abortTask(3, 2));
    only(TaskManagementResponse.class);
    othersTake(0);
    pass(SOON);
    assertThat(second.reads).isEmpty();
  }

  @Test
  void noMoreIsAskedForAheadThanAFewPieces() {
    LateSource source = lateRead(20 * SEGMENT);
    assertThat(source.reads).hasSize(16);
    source.complete(Response.GOOD);
    source.complete(Response.GOOD);
    assertThat(whole(sent())).isEqualTo(patternBytes(0, 20 * SEGMENT));
  }

  @Test
  void unreadResponsesAreChargedUntilTheInitiatorReadsThem() {
    channel.setStuck(true);
    device.script = command -> pattern(512);
    receive(read(1, 512));
    assertThat(dataInFlight.bytes()).isGreaterThanOrEqualTo(512);
    channel.setStuck(false);
    only(DataIn.class);
    assertThat(dataInFlight.bytes()).isZero();
  }

  @Test
  void initiatorThatDoesNotReadGetsNoMoreDataWhileMemoryIsShort() {
    othersTake(dataInFlight.limit());
    channel.setStuck(true);
    device.script = command -> pattern(512);
    receive(read(1, 512));
    receive(read(2, 512));
    assertThat(dataInFlight.waits()).isOne();
    channel.setStuck(false);
    assertThat(sent()).extracting(Pdu::initiatorTaskTag).containsExactly(1, 2);
  }

  // ---- Writing.

  @Test
  void dataAreAskedForWhenThereIsRoomForThemAndPingsAreAnsweredMeanwhile() {
    othersTake(dataInFlight.limit());
    lateRead(512);
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(1000, sink);
    receive(write(2, 1000, true, 0, 0), nop(9));
    only(NopIn.class);
    othersTake(0);
    pass(SOON);
    ReadyToTransfer r2t = only(ReadyToTransfer.class);
    receive(dataOut(2, r2t.targetTransferTag(), 0, 0, 1000, true));
    assertThat(only(ScsiResponse.class).status()).isZero();
    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 1000));
  }

  @Test
  void solicitedDataAreChargedUntilTheStoreHasTakenThem() {
    device.script = command -> new Execution.ReceiveData(1000, late);
    receive(write(1, 1000, true, 0, 0));
    assertThat(dataInFlight.bytes()).isEqualTo(1000);
    ReadyToTransfer r2t = only(ReadyToTransfer.class);
    receive(dataOut(1, r2t.targetTransferTag(), 0, 0, 1000, true));
    assertThat(dataInFlight.bytes()).isEqualTo(1000);
    late.complete();
    assertThat(dataInFlight.bytes()).isZero();
    only(ScsiResponse.class);
  }

  @Test
  void anAbortedWriteAwaitsNoDataAnyMore() {
    device.script = command -> new Execution.ReceiveData(1000, late);
    receive(write(1, 1000, true, 0, 0));
    only(ReadyToTransfer.class);
    receive(abortTask(2, 1));
    assertThat(dataInFlight.bytes()).isZero();
    only(TaskManagementResponse.class);
  }

  // ---- Unsolicited data.

  @Test
  void writesThatPileUpStopTheReadingForLessThanHalfASecond() {
    pileUp();
    assertThat(channel.config().isAutoRead()).isFalse();
    pass(Duration.ofMillis(450));
    assertThat(channel.config().isAutoRead()).isTrue();
    receive(nop(9));
    only(NopIn.class);
  }

  @Test
  void theReadingContinuesAtOnceWhenTheStoreHasCaughtUp() {
    pileUp();
    late.complete();
    assertThat(channel.config().isAutoRead()).isTrue();
  }

  @Test
  void writeWithoutRoomIsToldToRetry() {
    pileUp();
    pass(Duration.ofMillis(450));
    receive(write(3, LONG, true, 0, LONG));
    assertThat(only(ScsiResponse.class).status()).isEqualTo(ScsiStatus.TASK_SET_FULL.wireValue());
    assertThat(device.commands).hasSize(2);
  }

  @Test
  void aReadIsServedWhileWritesHaveNoPlace() {
    pileUp();
    pass(Duration.ofMillis(450));
    othersTake(0);
    device.script = command -> pattern(512);
    receive(read(3, 512));
    only(DataIn.class);
  }

  @Test
  void theWindowOpensNoFurtherThanThereIsRoomForWhatCommandsBring() {
    pileUp();
    late.complete();
    assertThat(sent()).hasSize(2);
    receive(write(3, LONG, true, 0, LONG), write(4, LONG, true, 0, LONG));
    late.complete();
    assertThat(lastMaxCmdSn()).as("one more command").isEqualTo(5);
    othersTake(0);
    receive(nop(9), write(5, LONG, true, 0, LONG));
    late.complete();
    assertThat(lastMaxCmdSn()).as("all that the session may have").isEqualTo(5 + DEPTH);
  }

  @Test
  void aWindowThatWasClosedForWantOfMemoryIsOpenInTheAnswerToTheNextPing() {
    pileUp();
    pass(Duration.ofMillis(450));
    receive(write(3, LONG, true, 0, LONG), write(4, LONG, true, 0, LONG));
    assertThat(lastMaxCmdSn()).as("none").isEqualTo(4);
    othersTake(0);
    receive(nop(9));
    assertThat(only(NopIn.class).maxCmdSn()).as("as many as two stuck ones leave").isEqualTo(6);
  }

  @Test
  void roomForTwoCommandsGivesAWindowOfTwo() {
    longBursts();
    device.script = command -> new Execution.ReceiveData(LONG, new Collector());
    int width = 0;
    for (int i = 0; i < 50; i++) {
      if (i == 40) {
        assertThat(width).isEqualTo(DEPTH);
        othersTake(dataInFlight.limit() - 100 * 1024);
      }
      receive(write(i, LONG, true, 0, LONG));
      ScsiResponse response = only(ScsiResponse.class);
      width = response.maxCmdSn() - response.expCmdSn() + 1;
    }
    assertThat(width).isEqualTo(2);
  }

  private int lastMaxCmdSn() {
    List<Pdu> pdus = sent();
    return ((ScsiResponse) pdus.get(pdus.size() - 1)).maxCmdSn();
  }

  @Test
  void dataOfACommandThatWaitsForAnotherCount() {
    LateSource first = lateRead(512);
    long before = dataInFlight.bytes();
    device.script = command -> new Execution.ReceiveData(1000, new Collector());
    receive(write(2, 1000, Attribute.ORDERED));
    assertThat(dataInFlight.bytes()).isEqualTo(before + 1000);
    first.complete(Response.GOOD);
    channel.runPendingTasks();
    assertThat(dataInFlight.bytes()).isZero();
    assertThat(sent()).hasSize(2);
  }

  @Test
  void aReadContinuesAlthoughDataOfCommandsBehindItWait() {
    othersTake(dataInFlight.limit());
    LateSource first = lateRead(2000);
    receive(write(2, 1000, Attribute.ORDERED));
    first.complete(Response.GOOD);
    channel.runPendingTasks();
    assertThat(first.reads).as("the second piece").hasSize(1);
  }

  @Test
  void dataOfACommandBeforeItsTurnCountUntilItHasCome() {
    device.script = command -> new Execution.ReceiveData(100, new Collector());
    nextCmdSn = 2;
    receive(write(2, 100, true, 0, 100), write(3, 100, true, 0, 100));
    assertThat(dataInFlight.bytes()).isEqualTo(200);
    nextCmdSn = 1;
    receive(write(1, 100, true, 0, 100));
    assertThat(dataInFlight.bytes()).isZero();
    assertThat(sent()).extracting(Pdu::initiatorTaskTag).containsExactly(1, 2, 3);
  }

  @Test
  void initiatorThatSendsTooMuchOutOfOrderIsDropped() {
    longBursts();
    othersTake(dataInFlight.limit());
    nextCmdSn = 2;
    receive(write(1, LONG, true, 0, LONG), write(2, LONG, true, 0, LONG));
    pass(Duration.ofMillis(450));
    assertThat(channel.isOpen()).isTrue();
    receive(write(3, LONG, true, 0, LONG));
    assertThat(channel.isOpen()).isFalse();
  }

  /** Two long writes wait for the store, which is more than there is room for. */
  private void pileUp() {
    longBursts();
    othersTake(dataInFlight.limit());
    device.script = command -> new Execution.ReceiveData(LONG, late);
    receive(write(1, LONG, true, 0, LONG), write(2, LONG, true, 0, LONG));
  }

  private void longBursts() {
    firstBurst = LONG;
    session = session(true, true, 1);
  }

  private void othersTake(long bytes) {
    others.take(bytes - othersBytes);
    othersBytes = bytes;
  }

  private LateSource lateRead(int length, int tag) {
    LateSource source = new LateSource();
    device.script = command -> new Execution.SendData(length, source);
    receive(read(tag, length));
    return source;
  }

  /** A store that is slow. */
  private final class LateSink implements Execution.DataSink {

    private final List<ResponseListener> writes = new ArrayList<>();

    @Override
    public void write(
        long offset, ByteBuf source, int index, int length, ResponseListener listener) {
      writes.add(listener);
    }

    @Override
    public void finish(long received, ResponseListener listener) {
      listener.done(Response.GOOD);
    }

    void complete() {
      List<ResponseListener> ended = List.copyOf(writes);
      writes.clear();
      ended.forEach(write -> write.done(Response.GOOD));
      channel.runPendingTasks();
    }
  }
}
