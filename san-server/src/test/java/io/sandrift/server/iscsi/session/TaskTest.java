package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.codec.Digests;
import io.sandrift.iscsi.codec.PduDecoder;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.DataIn;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.ReadyToTransfer;
import io.sandrift.iscsi.pdu.ScsiCommand.Attribute;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.TaskManagementRequest;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;
import io.sandrift.server.scsi.task.ScsiStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands whose answer the disk has at once, or after a while, and what becomes of their data. */
@Tag("S11")
class TaskTest extends SessionOnAWire {

  private static final Response BUSY = Response.of(ScsiStatus.BUSY);

  @Test
  void dataThatTheDiskHasAtOnceAreSent() {
    device.script = command -> new Execution.Done(Response.GOOD, data(0, 1500));
    receive(read(1, 2000));
    List<Pdu> pdus = sent();
    assertThat(whole(pdus)).isEqualTo(patternBytes(0, 1500));
    assertThat(((DataIn) pdus.get(1)).residual().count()).isEqualTo(500);
  }

  @Test
  void aCommandWithoutDataEndsWithItsStatus() {
    device.script = command -> new Execution.Done(BUSY, Unpooled.EMPTY_BUFFER);
    receive(write(1, 1000, true, 0, 1000));
    ScsiResponse response = only(ScsiResponse.class);
    assertThat(response.status()).isEqualTo(ScsiStatus.BUSY.wireValue());
    assertThat(response.residual().count()).isEqualTo(1000);
  }

  @Test
  void dataThatAreNotWantedAreToldAsOverflow() {
    device.script = command -> new Execution.Done(Response.GOOD, data(0, 36));
    receive(read(1, 0));
    assertThat(only(ScsiResponse.class).residual().count()).isEqualTo(36);
  }

  @Test
  void anAnswerThatTakesTimeHoldsNothingElseUp() {
    LateAnswer answer = new LateAnswer();
    device.script = command -> answer;
    receive(read(1, 512), nop(2));
    only(NopIn.class);
    answer.end(Response.GOOD, data(0, 512));
    assertThat(whole(sent())).isEqualTo(patternBytes(0, 512));
  }

  @Test
  void workThatIsAbortedStopsAndIsWaitedFor() {
    LateAnswer answer = new LateAnswer();
    device.script = command -> answer;
    receive(write(1, 1000, true, 0, 500), abortTask(2, 1));
    assertThat(answer.isDiscarded).isTrue();
    assertThat(sent()).isEmpty();
    answer.end(Response.GOOD, data(0, 512));
    only(TaskManagementResponse.class);
  }

  @Test
  void dataThatCameBeforeTheirCommandCouldStartAreWritten() {
    session = session(false, true, 1);
    LateSource first = lateRead(512);
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(1000, sink);
    receive(
        write(2, 1000, Attribute.ORDERED, 400),
        dataOut(2, BasicHeader.RESERVED_TAG, 0, 400, 600, true));
    assertThat(sink.bytes()).isEmpty();
    first.complete(Response.GOOD);
    assertThat(sent()).hasSize(2);
    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 1000));
  }

  @Test
  void blockedWriteKeepsNoMoreThanTheUnsolicitedLimit() {
    session = session(false, true, 1);
    LateSource first = lateRead(512);
    long before = dataInFlight.bytes();
    receive(
        write(2, 5000, Attribute.ORDERED, 0),
        dataOut(2, BasicHeader.RESERVED_TAG, 0, 0, FIRST_BURST, false),
        dataOut(2, BasicHeader.RESERVED_TAG, 1, FIRST_BURST, 100, true));
    assertThat(dataInFlight.bytes()).isEqualTo(before + FIRST_BURST);
    receive(abortTask(3, 2));
    assertThat(dataInFlight.bytes()).isEqualTo(before);
    first.complete(Response.GOOD);
  }

  @Test
  void aWriteThatFailsEndsWithTheFirstFailure() {
    device.script = command -> new Execution.ReceiveData(3000, new Refusing(BUSY, null));
    receive(write(1, 3000, true, 0, 500));
    assertThat(only(ScsiResponse.class).status()).isEqualTo(ScsiStatus.BUSY.wireValue());
  }

  @Test
  void aWriteEndsWithWhatItsFlushEndsWith() {
    device.script = command -> new Execution.ReceiveData(500, new Refusing(null, BUSY));
    receive(write(1, 500, true, 0, 500));
    assertThat(only(ScsiResponse.class).status()).isEqualTo(ScsiStatus.BUSY.wireValue());
  }

  @Test
  void aWriteWhoseStoreIsSlowEndsWithWhatTheStoreSays() {
    SlowStore store = new SlowStore();
    device.script = command -> new Execution.ReceiveData(500, store);
    receive(write(1, 500, true, 0, 500));
    store.end(BUSY);
    assertThat(only(ScsiResponse.class).status()).isEqualTo(ScsiStatus.BUSY.wireValue());
    receive(write(2, 500, true, 0, 500));
    store.end(Response.GOOD);
    assertThat(sent()).as("its flush is in flight").isEmpty();
    store.end(Response.GOOD);
    assertThat(only(ScsiResponse.class).status()).isZero();
  }

  @Test
  void anAnswerThatComesWhileAnotherReadIsFilledGoesOutWhole() {
    LateSource late = lateRead(512);
    device.script =
        command ->
            new Execution.SendData(
                700,
                (offset, destination, index, length, listener) -> {
                  late.complete(Response.GOOD);
                  destination.setBytes(index, patternBytes((int) offset, length));
                  listener.done(Response.GOOD);
                });
    receive(read(2, 700));
    List<Pdu> pdus = sent();
    assertThat(pdus).extracting(Pdu::initiatorTaskTag).containsExactlyInAnyOrder(1, 2);
    for (Pdu pdu : pdus) {
      int length = pdu.initiatorTaskTag() == 1 ? 512 : 700;
      assertThat(bytes(pdu)).isEqualTo(patternBytes(0, length));
    }
  }

  @Test
  void commandsBlockedByAnAbortedCommandContinue() {
    LateSource late = new LateSource();
    device.script = command -> new Execution.SendData(8, late);
    receive(read(1, 8, 1, Attribute.ORDERED));
    device.script = command -> pattern(8);
    receive(read(2, 8, 2, Attribute.SIMPLE));
    assertThat(sent()).isEmpty();
    receive(abortTask(3, 1));
    assertThat(only(DataIn.class).initiatorTaskTag()).isEqualTo(2);
  }

  @Test
  void excessDataAreReportedAsResidual() {
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(600, sink);
    receive(write(1, 1000, true, 0, 1000));
    assertThat(only(ScsiResponse.class).residual().count()).isEqualTo(400);
    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 600));
  }

  @Test
  void moreImmediateDataThanWereAgreedEndTheCommand() {
    device.script = command -> new Execution.ReceiveData(3000, new Collector());
    receive(write(1, 3000, true, 0, FIRST_BURST + 1));
    assertSense(only(ScsiResponse.class), 0x0b, 0x0c, 0x0d);
  }

  @Test
  void sentPdusMatchTheirDigests() {
    hasDigests = true;
    session = session(true, true, 1);
    ((PduDecoder) wire.pipeline().first()).setDigests(new Digests(true, true));
    device.script = command -> pattern(333);
    receive(read(1, 333));
    assertThat(bytes(only(DataIn.class))).isEqualTo(patternBytes(0, 333));
    LateSource late = new LateSource();
    device.script = command -> new Execution.SendData(333, late);
    receive(read(2, 333));
    late.complete(Response.GOOD);
    assertThat(bytes(only(DataIn.class))).isEqualTo(patternBytes(0, 333));
  }

  @ParameterizedTest
  @CsvSource({
    // function, LUN, response, whether the read is aborted
    "2, 0, 0, true",
    "2, 1, 2, false",
    "4, 0, 0, true",
    "4, 1, 2, false",
    "5, 1, 2, false",
    "8, 0, 4, false",
    "3, 0, 5, false",
  })
  void eachFunctionOfTaskManagementHasItsAnswer(
      int function, long lun, int response, boolean aborts) {
    LateSource late = lateRead(512);
    receive(new TaskManagementRequest(true, function, lun, 9, 1, 1, 0, 0, 0));
    if (aborts) {
      assertThat(sent()).as("the read's I/O is in flight").isEmpty();
      late.complete(Response.GOOD);
      assertThat(only(TaskManagementResponse.class).response()).isEqualTo(response);
    } else {
      assertThat(only(TaskManagementResponse.class).response()).isEqualTo(response);
      late.complete(Response.GOOD);
      only(DataIn.class);
    }
  }

  @Test
  void aTaskOfAnotherLunIsNotAborted() {
    LateSource late = lateRead(512);
    receive(new TaskManagementRequest(true, TaskManagementRequest.ABORT_TASK, 1, 9, 1, 1, 0, 0, 0));
    assertThat(only(TaskManagementResponse.class).response())
        .isEqualTo(TaskManagementResponse.TASK_DOES_NOT_EXIST);
    late.complete(Response.GOOD);
    only(DataIn.class);
  }

  @Test
  void unsolicitedDataBeyondTheCommandsEndAreNotWritten() {
    session = session(false, true, 1);
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(600, sink);

    receive(
        write(1, 1000, Attribute.SIMPLE, 400),
        dataOut(1, BasicHeader.RESERVED_TAG, 0, 400, 400, false),
        dataOut(1, BasicHeader.RESERVED_TAG, 1, 800, 200, true));

    assertThat(only(ScsiResponse.class).residual().count()).isEqualTo(400);
    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 600));
  }

  @Test
  void allDataAreSolicitedWhenImmediateDataIsOff() {
    session = session(true, false, 1);
    device.script = command -> new Execution.ReceiveData(1000, new Collector());

    receive(write(1, 1000, true, 0, 0));

    assertThat(only(ReadyToTransfer.class).bufferOffset()).isZero();
  }

  @Test
  void noPduCrossesTheEndOfABurst() {
    segment = 1536;
    session = session(true, true, 1);
    device.script = command -> pattern(2 * MAX_BURST);

    receive(read(1, 2 * MAX_BURST));

    assertThat(sent()).extracting(pdu -> bytes(pdu).length).containsExactly(1536, 512, 1536, 512);
  }

  @Test
  void aCommandThatIsAbortedWhileItWaitsHoldsUpNoOther() {
    LateSource first = lateRead(512);
    device.script = command -> pattern(8);
    receive(read(2, 8, 2, Attribute.ORDERED), abortTask(3, 2));
    only(TaskManagementResponse.class);

    receive(read(4, 8, 3, Attribute.SIMPLE), read(5, 8, 4, Attribute.ORDERED));
    assertThat(only(DataIn.class).initiatorTaskTag()).isEqualTo(4);
    first.complete(Response.GOOD);

    assertThat(sent()).extracting(Pdu::initiatorTaskTag).containsExactly(1, 5);
    assertThat(device.commands).as("the aborted one never ran").hasSize(3);
  }

  /** Work that ends when the test says so. */
  private final class LateAnswer implements Execution.Later {

    private @Nullable DataListener listener;
    private boolean isDiscarded;

    @Override
    public void start(DataListener newListener) {
      listener = newListener;
    }

    @Override
    public void discard() {
      isDiscarded = true;
    }

    void end(Response response, ByteBuf data) {
      listener.done(response, data);
      channel.runPendingTasks();
    }
  }

  /** Ends one write or flush after the other when the test says so. */
  private static final class SlowStore implements Execution.DataSink {

    private @Nullable ResponseListener inFlight;

    @Override
    public void write(
        long offset, ByteBuf source, int index, int length, ResponseListener listener) {
      inFlight = listener;
    }

    @Override
    public void finish(long received, ResponseListener listener) {
      inFlight = listener;
    }

    void end(Response response) {
      ResponseListener ended = inFlight;
      inFlight = null;
      ended.done(response);
    }
  }

  /** Ends each write, or the command's end, with a response; null for GOOD. */
  private record Refusing(@Nullable Response write, @Nullable Response finish)
      implements Execution.DataSink {

    @Override
    public void write(
        long offset, ByteBuf source, int index, int length, ResponseListener listener) {
      listener.done(write == null ? Response.GOOD : write);
    }

    @Override
    public void finish(long received, ResponseListener listener) {
      listener.done(finish == null ? Response.GOOD : finish);
    }
  }
}
