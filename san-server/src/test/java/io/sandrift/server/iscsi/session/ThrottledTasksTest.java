package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.ScsiCommand;
import io.sandrift.iscsi.pdu.ScsiCommand.Attribute;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.ScsiStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ThrottledTasksTest extends SessionOnAWire {

  private static final Duration DELAY = Duration.ofMillis(100);

  private int turns;
  private int refunds;

  @BeforeEach
  void limit() {
    session.limitBy(
        new Throttle() {
          @Override
          public long delayNanos(long bytes) {
            if (turns == 0) {
              return DELAY.toNanos();
            }
            turns--;
            return 0;
          }

          @Override
          public void cancel() {
            refunds++;
          }

          @Override
          public int maxWaiting(long bytes) {
            return 2;
          }
        });
  }

  @Test
  void commandsStartInOrderAsTheirTurnsCome() {
    receive(limited(1), limited(2), limited(3));

    allow(2);

    assertThat(answered()).containsExactly(1, 2);
  }

  @Test
  void aHeartbeatOfVmfsPassesThoseThatWait() {
    ScsiCommand heartbeat = read(2, 0);
    heartbeat.cdb()[0] = (byte) 0x89;
    heartbeat.cdb()[13] = 1;

    receive(limited(1), heartbeat);

    assertThat(answered()).containsExactly(2);
  }

  @Test
  void pingsAndOtherCommandsPassThoseThatWait() {
    receive(limited(1), nop(2), read(3, 0));

    assertThat(sent()).hasExactlyElementsOfTypes(NopIn.class, ScsiResponse.class);
  }

  @Test
  void anAbortedCommandIsRefundedAndNeverStarts() {
    receive(limitedWrite(write(1, 512, Attribute.SIMPLE)), limited(2));

    receive(abortTask(9, 1));

    only(TaskManagementResponse.class);
    assertThat(refunds).isOne();
    allow(2);
    assertThat(answered()).containsExactly(2);
  }

  @Test
  void dataThatCameWhileAWriteWaitedAreWritten() {
    Collector sink = new Collector();
    device.script = command -> new Execution.ReceiveData(1024, sink);
    session = session(false, true, 2);
    limit();
    receive(
        limitedWrite(write(1, 1024, Attribute.SIMPLE, 512)),
        dataOut(1, BasicHeader.RESERVED_TAG, 0, 512, 512, true));
    assertThat(dataInFlight.bytes()).isEqualTo(1024);

    allow(1);

    assertThat(sink.bytes()).isEqualTo(patternBytes(0, 1024));
  }

  @Test
  void aWaitingWriteKeepsOnlyAFewEmptyDataOuts() {
    receive(limitedWrite(write(1, 1024, Attribute.SIMPLE, 512)));

    for (int dataSn = 0; dataSn < 100; dataSn++) {
      receive(dataOut(1, BasicHeader.RESERVED_TAG, dataSn, 512, 0, false));
    }
    allow(1);

    assertThat(only(ScsiResponse.class).status()).isEqualTo(ScsiStatus.TASK_SET_FULL.wireValue());
    assertThat(device.commands).isEmpty();
  }

  @Test
  void anOrderedCommandWaitsForThoseBeforeItAndThenForItsTurn() {
    receive(limited(1), limitedWrite(write(2, 512, Attribute.ORDERED)));

    allow(1);
    assertThat(answered()).containsExactly(1);
    allow(1);
    assertThat(answered()).containsExactly(2);
  }

  @Test
  void theWindowStaysShutUntilFewWait() {
    receive(limited(1), limited(2), limited(3), limited(4));

    allow(4);

    assertThat(sent())
        .extracting(pdu -> ((ScsiResponse) pdu).maxCmdSn())
        .containsExactly(4, 4, 5, 6);
  }

  @Test
  void waitingIsNeitherLoadNorLatency() {
    receive(limited(1));
    assertThat(session.counters().inFlight()).isZero();

    allow(1);

    assertThat(metered).containsExactly("READ 0");
    assertThat(session.counters().heldNanos()).isEqualTo(DELAY.toNanos());
  }

  @Test
  void noCommandWaitsUntilItsHostGivesUp() {
    receive(limited(1), limited(2));

    pass(ThrottledTasks.LONGEST_WAIT);

    assertThat(answered()).containsExactly(1, 2);
  }

  @Test
  void liftingTheLimitStartsAllThatWait() {
    receive(limited(1), limited(2));

    session.limitBy(null);

    assertThat(answered()).containsExactly(1, 2);
  }

  @Test
  void aSessionEndsWithoutWaitingForItsLimit() {
    receive(limitedWrite(write(1, 512, Attribute.SIMPLE)));

    session.close("the connection was lost");
    allow(1);

    assertThat(hasEnded).isTrue();
    assertThat(device.commands).isEmpty();
  }

  private void allow(int commands) {
    turns = commands;
    pass(DELAY);
  }

  private List<Integer> answered() {
    return sent().stream().map(pdu -> ((ScsiResponse) pdu).initiatorTaskTag()).toList();
  }

  /** READ (10); the wire's own commands are TEST UNIT READY. */
  private ScsiCommand limited(int tag) {
    ScsiCommand command = read(tag, 0);
    command.cdb()[0] = 0x28;
    return command;
  }

  private static ScsiCommand limitedWrite(ScsiCommand command) {
    command.cdb()[0] = 0x2a;
    return command;
  }
}
