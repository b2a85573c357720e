package io.sandrift.server.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.session.SessionIdentity;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which of a hundred servers hear of a login. */
@Timeout(60)
@Tag("M5")
class LoginNewsTest {

  private static final ServerId[] OTHERS =
      IntStream.range(1, 100).mapToObj(i -> new ServerId("server-" + i)).toArray(ServerId[]::new);
  private static final ServerId CONTACTED = OTHERS[7];

  private final PresentedTargets targets =
      new PresentedTargets(name -> CompletableFuture.completedFuture(true));
  private final ScriptedPeers peers = new ScriptedPeers();
  private final FakeDistributionEnvironment environment = new FakeDistributionEnvironment(OTHERS);
  private final SessionOfTest session = new SessionOfTest(1);
  private final DistributionMessages.SessionRef who =
      new DistributionMessages.SessionRef(session.id(), "host", "1", SessionOfTest.TARGET, "");
  private Distribution distribution;

  @BeforeEach
  void create() {
    // Never started: these messages need no ZooKeeper.
    CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient("127.0.0.1:1", new RetryOneTime(1));
    Duration limit = Duration.ofMinutes(1);
    distribution =
        new Distribution(
            environment,
            targets,
            zookeeper,
            peers,
            new DistributionLimits(limit, limit, limit, limit, 10),
            Clock.systemUTC(),
            CheckedClock.trusting(Clock.systemUTC()),
            (target, isOnThisMachine) -> {});
    distribution.beginServing();
    targets.publish(
        new Target(
            SessionOfTest.TARGET,
            "v",
            "default",
            new Authentication.NotRequired(),
            (nexus, host, trace, loop, onFenced) -> new CompletableFuture<>(),
            false));
  }

  @AfterEach
  void close() {
    distribution.close();
    session.close();
  }

  @Test
  void onlyTheContactedServerHearsOfALogin() {
    reserve(Assignment.Kind.ALLOCATION, CONTACTED);
    assertThat(callsAtLogin()).containsExactly(DistributionMessages.ARRIVED + " " + CONTACTED);
  }

  @Test
  void nobodyHearsOfALoginThatStaysAtTheContactedServer() {
    reserve(Assignment.Kind.ALLOCATION, FakeDistributionEnvironment.SELF);
    assertThat(callsAtLogin()).isEmpty();
  }

  @Test
  void allServersHearOfTheEndOfAMove() {
    reserve(Assignment.Kind.MOVE, CONTACTED);
    assertThat(callsAtLogin()).hasSameSizeAs(OTHERS);
  }

  @Test
  void allServersHearOfAMovingSessionThatArrivesAtAnotherServer() {
    peers
        .ask(
            OTHERS[0],
            DistributionMessages.MOVING,
            new DistributionMessages.Moving(who, OTHERS[0].value(), OTHERS[1].value(), 60_000))
        .join();
    reserve(Assignment.Kind.ALLOCATION, CONTACTED);
    assertThat(callsAtLogin()).hasSameSizeAs(OTHERS);
  }

  @Test
  void allServersHearOfALoginWithoutAReservation() {
    assertThat(callsAtLogin()).hasSameSizeAs(OTHERS);
  }

  @Test
  void aChapLoginAsksOnlyTheServerOfItsLastLogin() {
    environment.lastLogin = CompletableFuture.completedFuture(Optional.of(CONTACTED));
    assertThat(callsAtChapLogin()).containsExactly(DistributionMessages.SESSIONS + " " + CONTACTED);
  }

  @Test
  void aFirstChapLoginAsksNoServer() {
    assertThat(callsAtChapLogin()).isEmpty();
  }

  @Test
  void aChapLoginAsksAllServersIfZooKeeperDoesNotAnswer() {
    environment.lastLogin = new CompletableFuture<>();
    assertThat(callsAtChapLogin()).hasSameSizeAs(OTHERS);
  }

  @Test
  void aChapLoginIsUndecidedWhileTheServerOfItsLastLoginIsSilent() {
    environment.lastLogin = CompletableFuture.completedFuture(Optional.of(CONTACTED));
    assertThat(isAnotherUsers()).failsWithin(Duration.ofSeconds(30));
  }

  @Test
  void aServerThatHasLeftHasNoSessions() {
    environment.lastLogin = CompletableFuture.completedFuture(Optional.of(new ServerId("gone")));
    assertThat(isAnotherUsers().join()).isFalse();
  }

  private void reserve(Assignment.Kind kind, ServerId from) {
    Assignment decision =
        new Assignment(0, kind, "", "", "", "", from.value(), "", "", "", "", Map.of(), "");
    peers
        .ask(
            from,
            DistributionMessages.RESERVE,
            new DistributionMessages.Reservation(who, 60_000, 0, 0, decision))
        .join();
  }

  @Test
  @Tag("S11")
  void noServerHearsOfAMoveWhileItsHostHoldsReserve() {
    callsAtLogin().clear();
    environment.holdsReserve = true;
    DistributionMessages.Order order =
        new DistributionMessages.Order(
            session.id(), CONTACTED.value(), "request", "", Map.of(), "");

    byte[] answer = peers.ask(CONTACTED, DistributionMessages.MOVE, order).join();

    assertThat(answer).asString(UTF_8).contains("with a SCSI RESERVE");
    assertThat(peers.calls).isEmpty();
  }

  private List<String> callsAtLogin() {
    distribution.began(session.session);
    assertThat(distribution.sessionsHere().join()).hasSize(1);
    return peers.calls;
  }

  private CompletableFuture<Boolean> isAnotherUsers() {
    return distribution.belongsToAnotherUser(
        new SessionIdentity("host", new Isid(1), SessionOfTest.TARGET, 1, 1, 0, "id", "alice"));
  }

  private List<String> callsAtChapLogin() {
    isAnotherUsers().exceptionally(silent -> false).join();
    return peers.calls;
  }
}
