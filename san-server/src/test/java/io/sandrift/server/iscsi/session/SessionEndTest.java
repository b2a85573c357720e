package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.pdu.AsyncMessage;
import io.sandrift.iscsi.pdu.LogoutRequest;
import io.sandrift.iscsi.pdu.LogoutResponse;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.TaskManagementRequest;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.server.scsi.task.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How sessions end: by the initiator's wish, by ours, or by neither. */
@Tag("S11")
class SessionEndTest extends SessionOnAWire {

  @Test
  void anInitiatorIsAskedToLogOutWithinADeadline() {
    session.requestLogout(Duration.ofSeconds(7));
    AsyncMessage message = only(AsyncMessage.class);
    assertThat(message.event()).isEqualTo(AsyncMessage.LOGOUT_REQUESTED);
    assertThat(message.parameter3()).isEqualTo(7);
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void voluntaryLogoutGetsTheNegotiatedWaitTime() {
    time2Wait = 2;
    session = session(true, true, 1);
    receive(logout(LogoutRequest.CLOSE_SESSION, 0));
    assertThat(only(LogoutResponse.class).time2Wait()).isEqualTo(2);
  }

  @Test
  void requestedLogoutAllowsAnImmediateLogin() {
    time2Wait = 2;
    session = session(true, true, 1);
    session.requestLogout(Duration.ofSeconds(7));
    only(AsyncMessage.class);
    receive(logout(LogoutRequest.CLOSE_SESSION, 0));
    assertThat(only(LogoutResponse.class).time2Wait()).isZero();
  }

  @Test
  void aSessionThatIsDroppedWithNoticeTellsTheInitiatorFirst() {
    session.dropWithNotice("the test says so");
    assertThat(only(AsyncMessage.class).event()).isEqualTo(AsyncMessage.SESSION_WILL_DROP);
    assertThat(channel.isOpen()).isFalse();
    assertThat(session.whenEnded()).isDone();
  }

  @Test
  void aSessionThatIsDroppedSaysNothing() {
    session.drop("the test says so");
    assertThat(sent()).isEmpty();
    assertThat(session.whenEnded()).isDone();
    assertThat(device.isClosed).isTrue();
  }

  @Test
  void theIoOfAClosedSessionIsAbandonedAtOnce() {
    LateSource late = lateRead(512);
    session.close("the connection is lost");
    assertThat(device.isAbandoned).isTrue();
    late.complete(Response.GOOD);
  }

  @Test
  void aPreemptionWaitsForTheIoOfAClosedSession() {
    LateSource late = lateRead(512);
    session.close("the connection is lost");
    CompletableFuture<Void> quiet = device.listener.abortTasks();
    assertThat(quiet).isNotDone();
    late.complete(Response.GOOD);
    assertThat(quiet).isDone();
  }

  @Test
  void aLogoutWaitsForWhatIsInFlightAndNothingElseIsAnswered() {
    LateSource late = lateRead(512);
    receive(logout(LogoutRequest.CLOSE_SESSION, 0), nop(7));
    assertThat(sent()).isEmpty();
    late.complete(Response.GOOD);
    only(LogoutResponse.class);
  }

  @Test
  void aLogoutIsAnsweredWhenTheNexusHasLeftEverywhere() {
    device.left = new CompletableFuture<>();
    receive(logout(LogoutRequest.CLOSE_SESSION, 0));
    assertThat(sent()).isEmpty();
    device.left.complete(null);
    channel.runPendingTasks();
    only(LogoutResponse.class);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aLogoutOfTheConnectionEndsTheSessionToo() {
    receive(logout(LogoutRequest.CLOSE_CONNECTION, 0));
    assertThat(only(LogoutResponse.class).response()).isEqualTo(LogoutResponse.CLOSED);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aConnectionIsNotRemovedForRecovery() {
    receive(logout(LogoutRequest.REMOVE_FOR_RECOVERY, 0));
    assertThat(only(LogoutResponse.class).response())
        .isEqualTo(LogoutResponse.RECOVERY_NOT_SUPPORTED);
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void aLogoutInTheOrderOfCommandsWaitsForItsTurn() {
    device.script = command -> pattern(8);
    receive(new LogoutRequest(false, LogoutRequest.CLOSE_SESSION, 5, 0, 2, 0));
    assertThat(sent()).isEmpty();
    receive(read(1, 8));
    List<Pdu> pdus = sent();
    assertThat(pdus).hasSize(2);
    assertThat(pdus.get(1)).isInstanceOf(LogoutResponse.class);
  }

  @Test
  void aColdResetEndsAllSessionsOfTheTargetAndAWarmOneOnlyItsTasks() {
    receive(reset(TaskManagementRequest.TARGET_WARM_RESET));
    assertThat(only(TaskManagementResponse.class).response()).isZero();
    receive(reset(TaskManagementRequest.TARGET_COLD_RESET));
    assertThat(only(TaskManagementResponse.class).response()).isZero();
    assertThat(targetResets).containsExactly(false, true);
  }

  @Test
  void aResetThatFailedEndsNoSession() {
    device.isCutOff = true;
    receive(reset(TaskManagementRequest.TARGET_COLD_RESET));
    only(TaskManagementResponse.class);
    assertThat(targetResets).isEmpty();
  }

  @Test
  void anInitiatorThatAsksAndDoesNotReadIsHeldUpAndThenDropped() {
    segment = 256 * 1024;
    session = session(true, true, 1);
    channel.setStuck(true);
    ping(40);
    assertThat(channel.config().isAutoRead()).isFalse();
    assertThat(channel.isOpen()).isTrue();
    ping(300);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void anInitiatorThatReadsAgainIsServedAgain() {
    segment = 256 * 1024;
    session = session(true, true, 1);
    channel.setStuck(true);
    ping(40);
    channel.setStuck(false);
    session.writable();
    assertThat(channel.config().isAutoRead()).isTrue();
    assertThat(sent()).hasSize(40).allMatch(NopIn.class::isInstance);
  }

  private void ping(int times) {
    session.beginBatch();
    for (int i = 0; i < times; i++) {
      session.receive(nop(i, segment));
    }
    session.endBatch();
  }

  private static LogoutRequest logout(int reason, int connectionId) {
    return new LogoutRequest(true, reason, 5, connectionId, 1, 0);
  }

  private static TaskManagementRequest reset(int function) {
    return new TaskManagementRequest(true, function, 0, 9, -1, 1, 0, 0, 0);
  }
}
