package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.SessionType;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.iscsi.LoginRoute;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.LoginQuery;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.peer.PeerRpc;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A path to a multipath volume, at a server that takes no sessions. */
@Timeout(60)
@Tag("S7")
class MultipathDrainTest {

  private static final ServerId OTHER = new ServerId("server-b");
  private static final Target TARGET =
      new Target(
          SessionOfTest.TARGET,
          "v",
          "default",
          Authentication.NOT_REQUIRED,
          (nexus, host, trace, loop, onFenced) -> new CompletableFuture<>(),
          true);

  private final ScriptedPeers peers = new ScriptedPeers();
  private final FakeDistributionEnvironment environment = new FakeDistributionEnvironment(OTHER);
  private final SessionOfTest session = new SessionOfTest(1);
  private final SessionIdentity host = session.session.identity();
  private Distribution distribution;
  private MultipathDrain multipaths;

  @BeforeEach
  void create() {
    Duration limit = Duration.ofMinutes(1);
    // Never started: routing needs no ZooKeeper.
    distribution =
        new Distribution(
            environment,
            new PresentedTargets(name -> CompletableFuture.completedFuture(true)),
            CuratorFrameworkFactory.newClient("127.0.0.1:1", new RetryOneTime(1)),
            peers,
            new DistributionLimits(limit, limit, limit, limit, 10),
            Clock.systemUTC(),
            CheckedClock.trusting(Clock.systemUTC()),
            (target, isOnThisMachine) -> {});
    multipaths =
        new MultipathDrain(
            environment,
            new SessionLists(environment::members, new PeerRpc(peers)),
            distribution::takesNoSessions,
            Clock.systemUTC());
    environment.leave(Instant.now());
    peers.answer(OTHER, DistributionMessages.RESERVE, asked -> DistributionMessages.Done.OK);
    distribution.setSlowServers(Set.of(FakeDistributionEnvironment.SELF));
  }

  @AfterEach
  void close() {
    distribution.close();
    session.close();
  }

  @Test
  void aLoginIsRefusedWhileItsHostHasAnotherPath() {
    addPath();
    assertThat(login()).isInstanceOf(LoginRoute.Unavailable.class);
  }

  @Test
  void aHostsLastPathIsServed() {
    assertThat(login()).isInstanceOf(LoginRoute.Here.class);
  }

  @Test
  void aPathAtAnotherServerThatIsBeingEmptiedDoesNotCount() {
    addPath();
    distribution.setSlowServers(Set.of(FakeDistributionEnvironment.SELF, OTHER));
    assertThat(login()).isInstanceOf(LoginRoute.Here.class);
  }

  @Test
  void aGroupPortalSendsALoginToAnotherServer() {
    distribution
        .redirect(
            query(), TARGET, new TargetAddress("127.0.0.1", 3260), InetAddress.getLoopbackAddress())
        .join();
    assertThat(peers.calls).contains(DistributionMessages.RESERVE + " " + OTHER);
  }

  @ParameterizedTest
  @CsvSource({
    "multipath, true, true, true",
    "multipath, false, true, false",
    "multipath, false, false, true",
    "adaptive, false, false, true",
    "adaptive, true, true, false"
  })
  void aSessionEndsOnlyIfItsHostLosesNothing(
      String policy, boolean hasAnother, boolean isRegistered, boolean mayEnd) {
    if (hasAnother) {
      addPath();
    }
    environment.isRegistered = isRegistered;
    assertThat(mayEnd(policy)).isEqualTo(mayEnd);
  }

  @Test
  void aLastPathMovesUnlessItHasRegisteredBeforeItsLogout() {
    assertThat(mayEnd("multipath")).isTrue();
    assertThat(multipaths.mayMove(host.initiatorName(), TARGET)).isTrue();

    environment.isRegistered = true;

    assertThat(multipaths.mayMove(host.initiatorName(), TARGET)).isFalse();
  }

  @Test
  void aLastPathThatHasComeBackIsNotEndedAgainAtOnce() {
    assertThat(mayEnd("multipath")).isTrue();
    assertThat(mayEnd("multipath")).isFalse();
  }

  @Test
  void aSessionFromAGroupPortalStaysIfNoServerWouldTakeIt() {
    distribution.setSlowServers(Set.of(FakeDistributionEnvironment.SELF, OTHER));
    assertThat(mayEnd("adaptive")).isFalse();
  }

  private boolean mayEnd(String policy) {
    Assignment why =
        new Assignment(
            0, Assignment.Kind.ALLOCATION, "", "", "", "", "", "", policy, "", "", Map.of(), "");
    return multipaths.mayEnd(new ServedSessions.Served(session.session, TARGET, why)).join();
  }

  private void addPath() {
    SessionInfo path =
        new SessionInfo(
            "id",
            host.initiatorName(),
            "2",
            "",
            TARGET.name(),
            "v",
            "default",
            OTHER.value(),
            0,
            0,
            0,
            0,
            null,
            null,
            null,
            null,
            null);
    peers.answer(
        OTHER,
        DistributionMessages.SESSIONS,
        which -> new DistributionMessages.Sessions(List.of(path)));
  }

  private LoginRoute login() {
    return distribution
        .route(
            query(), TARGET, new TargetAddress("127.0.0.1", 3260), InetAddress.getLoopbackAddress())
        .join();
  }

  private LoginQuery query() {
    return new LoginQuery(
        SessionType.NORMAL,
        new IscsiName(host.initiatorName()),
        new IscsiName(TARGET.name()),
        host.isid(),
        0,
        0);
  }
}
