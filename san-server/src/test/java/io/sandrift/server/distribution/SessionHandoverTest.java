package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.Samples;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.MoveGain;
import io.sandrift.server.net.peer.PeerRpc;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the messages and outcomes of a session's move, in virtual time. */
class SessionHandoverTest {

  private static final ServerId SELF = FakeDistributionEnvironment.SELF;
  private static final ServerId B = new ServerId("server-b");
  private static final ServerId C = new ServerId("server-c");
  private static final DistributionLimits LIMITS =
      new DistributionLimits(
          Duration.ofSeconds(1),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofSeconds(20),
          100);

  private final EmbeddedChannel thread = new EmbeddedChannel();
  private final ScriptedPeers peers = new ScriptedPeers();
  private final AssignmentLog log = new AssignmentLog(100);
  private final List<SessionOfTest> sessions = new ArrayList<>();
  private final FakeDistributionEnvironment environment = new FakeDistributionEnvironment(B, C);
  private final SessionHandover handover =
      new SessionHandover(
          environment,
          new PeerRpc(peers, thread.eventLoop()),
          new Worker(thread.eventLoop()),
          LIMITS,
          log,
          Clock.systemUTC());

  @BeforeEach
  void freeze() {
    thread.freezeTime();
    for (ServerId server : List.of(SELF, B, C)) {
      peers.answer(server, DistributionMessages.RESERVE, asked -> DistributionMessages.Done.OK);
      peers.answer(server, DistributionMessages.MOVING, news -> DistributionMessages.Done.OK);
    }
  }

  @AfterEach
  void close() {
    sessions.forEach(SessionOfTest::close);
    thread.finishAndReleaseAll();
  }

  private SessionOfTest session() {
    SessionOfTest session = new SessionOfTest(sessions.size() + 1);
    sessions.add(session);
    return session;
  }

  private CompletableFuture<DistributionMessages.Moved> move(SessionOfTest session, ServerId to) {
    CompletableFuture<DistributionMessages.Moved> outcome =
        handover.begin(
            session.session,
            "v",
            "gold",
            new DistributionMessages.Order(
                session.id(), to.value(), "request", "a test", Map.of(), ""),
            0.1);
    thread.runPendingTasks();
    return outcome;
  }

  /** Returns the outcome of a move that has ended. */
  private static DistributionMessages.Moved ended(
      CompletableFuture<DistributionMessages.Moved> outcome) {
    assertThat(outcome).isDone();
    return outcome.join();
  }

  private void pass(Duration time) {
    thread.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
    thread.runPendingTasks();
    thread.runScheduledPendingTasks();
  }

  @Test
  @Tag("S8")
  void aPlaceIsReservedAndAllServersAreToldBeforeTheLogoutRequest() {
    SessionOfTest session = session();
    CompletableFuture<DistributionMessages.Moved> outcome = move(session, B);
    assertThat(peers.calls.get(0)).isEqualTo(DistributionMessages.RESERVE + " " + B);
    assertThat(peers.calls.subList(1, 4))
        .containsExactlyInAnyOrder(
            DistributionMessages.MOVING + " " + SELF,
            DistributionMessages.MOVING + " " + B,
            DistributionMessages.MOVING + " " + C);
    assertThat(session.wasTold()).isTrue();
    assertThat(outcome).isNotDone();
    assertThat(handover.destination(session.id())).isEqualTo(B);
    handover.arrived(session.id(), B);
    assertThat(outcome).isCompletedWithValue(DistributionMessages.Moved.OK);
    assertThat(log.newest(session.id(), 1))
        .extracting(Assignment::kind)
        .containsExactly(Assignment.Kind.MOVE);
  }

  @Test
  @Tag("S8")
  void noMoveBeginsIfTheLoginWouldBeRefused() {
    SessionOfTest session = session();
    session.loginRefusal = Optional.of("the list denies it");

    assertThat(ended(move(session, B)).detail()).contains("the list denies it");
    assertThat(peers.calls).isEmpty();
    assertThat(session.wasTold()).isFalse();
  }

  @Test
  @Tag("S8")
  void aMoveEndsIfTheLoginIsRevokedBeforeTheLogoutRequest() {
    SessionOfTest session = session();
    peers.answer(
        B,
        DistributionMessages.RESERVE,
        asked -> {
          session.loginRefusal = Optional.of("the list denies it");
          return DistributionMessages.Done.OK;
        });

    assertThat(ended(move(session, B)).detail()).contains("the list denies it");
    assertThat(session.wasTold()).isFalse();
  }

  @Test
  @Tag("S8")
  void aHostWhoseLoginWouldBeRefusedIsNotAskedToLogInAgain() {
    SessionOfTest session = session();
    session.loginRefusal = Optional.of("the list denies it");

    handover.askForLogout(session.session);

    assertThat(session.wasTold()).isFalse();
  }

  @Test
  @Tag("S8")
  void aHostIsNotSentToAnUnknownServerIfOneHasOtherChapSettings() {
    SessionOfTest session = session();
    environment.otherLogins = new OtherLogins(List.of(), List.of(C));

    handover.askForLogout(session.session);

    assertThat(session.wasTold()).isFalse();
  }

  @Test
  @Tag("M5")
  void theSessionStaysIfTheDestinationReservesNoPlace() {
    peers.answer(
        B,
        DistributionMessages.RESERVE,
        asked -> new DistributionMessages.Done(false, "b is full"));
    SessionOfTest session = session();
    DistributionMessages.Moved outcome = ended(move(session, B));
    assertThat(outcome.detail()).contains("can't be moved").contains("b is full");
    assertThat(outcome.reason()).isEqualTo(TransferException.Reason.CONFLICT);
    assertThat(session.wasTold()).isFalse();
    assertThat(peers.calls).hasSize(1);
  }

  @Test
  void noSessionIsMovedToADepartedServer() {
    peers.silence(B, DistributionMessages.RESERVE);
    SessionOfTest session = session();
    assertThat(ended(move(session, B)).ok()).isFalse();
    assertThat(session.wasTold()).isFalse();
  }

  @Test
  void aSessionThatArrivesElsewhereWasNotMoved() {
    SessionOfTest session = session();
    CompletableFuture<DistributionMessages.Moved> outcome = move(session, B);
    handover.arrived(session.id(), C);
    assertThat(ended(outcome).detail()).contains("arrived at server-c instead");
    assertThat(log.newest(session.id(), 1))
        .extracting(Assignment::kind)
        .containsExactly(Assignment.Kind.MOVE_FAILED);
  }

  @Test
  void aSessionThatWentElsewhereUnreportedWasNotMovedThoughItReachesTheDestinationLater() {
    SessionOfTest session = session();
    sampled(session, SELF, 0, 10);
    CompletableFuture<DistributionMessages.Moved> outcome = move(session, B);

    sampled(session, C, 11, 12);
    handover.arrived(session.id(), B);

    assertThat(ended(outcome).detail()).contains("arrived at server-c instead");
  }

  @Test
  void aMoveIsCreditedWithWhatItsSessionGetsAtTheDestination() {
    SessionOfTest session = movedToB();

    IntStream.range(20, 23).forEach(second -> sampled(session, B, 11, second));

    assertThat(gainOf(session)).isPresent();
  }

  @Test
  void aMoveHasNoGainIfItsSessionLeavesTheDestinationAndReturns() {
    SessionOfTest session = movedToB();

    sampled(session, C, 12, 13);
    IntStream.range(20, 23).forEach(second -> sampled(session, B, 14, second));

    assertThat(gainOf(session)).isEmpty();
  }

  private SessionOfTest movedToB() {
    SessionOfTest session = session();
    sampled(session, SELF, 0, 10);
    move(session, B);
    pass(Duration.ofSeconds(1));
    handover.arrived(session.id(), B);
    return session;
  }

  private Optional<MoveGain> gainOf(SessionOfTest session) {
    return MoveGain.in(log.newest(session.id(), 1).get(0).numbers());
  }

  /** Shows a busy session in one server's sample for a second. The times are seconds after noon. */
  private void sampled(SessionOfTest session, ServerId server, int since, int now) {
    SessionLoad busy =
        new SessionLoad(
            session.id(), "host", "gold", Samples.NOON.plusSeconds(since), 100, 1e6, 1, Map.of());
    Sample sample = Samples.with(Samples.deep(server.value(), now, 1), List.of(), List.of(busy));
    environment.load =
        SystemLoad.of(
            sample.takenAt(),
            List.of(
                new ServerLoad(
                    server,
                    Liveness.ALIVE,
                    false,
                    Set.of(),
                    sample,
                    Pressure.NONE,
                    0,
                    sample.takenAt())));
    pass(Duration.ofSeconds(1));
  }

  @Test
  @Tag("S8")
  void sessionThatDoesNotLogOutInTimeIsDroppedAndMayStillArrive() {
    SessionOfTest session = session();
    CompletableFuture<DistributionMessages.Moved> outcome = move(session, B);
    session.wasTold();
    pass(LIMITS.logout().minusMillis(1));
    session.wasTold();
    assertThat(session.channel.isOpen()).isTrue();
    pass(Duration.ofMillis(1));
    session.wasTold();
    assertThat(session.channel.isOpen()).isFalse();
    pass(LIMITS.arrival().minusMillis(1));
    assertThat(outcome).isNotDone();
    pass(Duration.ofMillis(1));
    assertThat(ended(outcome).detail()).contains("did not arrive at server-b within 25 s");
    assertThat(ended(outcome).reason()).isEqualTo(TransferException.Reason.FAILED);
  }

  @Test
  void aSessionIsMovedOnceAtATimeAndNotAgainRightAfterAFailure() {
    SessionOfTest session = session();
    assertThat(handover.mayTry(session.id())).isTrue();
    move(session, B);
    assertThat(handover.mayTry(session.id())).isFalse();
    assertThat(ended(move(session, C)).detail()).contains("on its way to server-b already");
    handover.arrived(session.id(), SELF);
    assertThat(handover.destination(session.id())).isNull();
    assertThat(handover.mayTry(session.id())).isFalse();
  }

  @Test
  void concurrentMovesAreLimited() {
    while (handover.canBeginMove()) {
      move(session(), B);
      assertThat(sessions).hasSizeLessThan(100);
    }
    assertThat(ended(move(session(), B)).detail()).contains("moves are in progress; try again");
    handover.arrived(sessions.get(0).id(), B);
    assertThat(handover.canBeginMove()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"ok\":false,\"detail\":\"d\"}                           | FAILED",
        "{\"ok\":false,\"detail\":\"d\",\"reason\":\"CONFLICT\"} | CONFLICT",
        "{\"ok\":false,\"detail\":\"d\",\"reason\":\"LATER\"}    | FAILED"
      })
  void aFailedMoveReportedByAnotherVersionIsUnderstood(
      String answer, TransferException.Reason reason) {
    TransferException failure =
        DistributionMessages.MOVE
            .answer()
            .decoder()
            .apply(answer.getBytes(StandardCharsets.UTF_8))
            .failure();
    assertThat(failure.reason()).isEqualTo(reason);
    assertThat(failure).hasMessage("d");
  }
}
