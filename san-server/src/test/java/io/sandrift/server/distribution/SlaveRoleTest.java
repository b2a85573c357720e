package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.policy.PolicySpec;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a server decides about a login, and what it leaves to the master. */
class SlaveRoleTest {

  private static final ServerId SELF = FakeDistributionEnvironment.SELF;
  private static final ServerId B = new ServerId("server-b");
  private static final ServerId C = new ServerId("server-c");
  private static final DistributionMessages.SessionRef WHO =
      new DistributionMessages.SessionRef(
          "s", "iqn.2026-11.com.example:c", "800000000001", SessionOfTest.TARGET, "");
  private static final Target TARGET =
      new Target(
          SessionOfTest.TARGET,
          "v",
          "gold",
          new Authentication.NotRequired(),
          (nexus, host, trace, loop, onFenced) -> new CompletableFuture<>(),
          false);
  private static final DistributionLimits LIMITS =
      new DistributionLimits(
          Duration.ofSeconds(1),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofSeconds(20),
          100);

  private final ScriptedPeers peers = new ScriptedPeers();
  private final FakeDistributionEnvironment environment = new FakeDistributionEnvironment(B, C);
  private final AssignmentLog log = new AssignmentLog(100);
  private final List<String> reviewed = new ArrayList<>();
  private String policy = "round-robin";
  private Optional<MasterElection.Master> master = Optional.of(new MasterElection.Master(B, 7));
  private long highestEpoch = 7;
  private SlaveRole slave;

  private final class Master implements KnownMaster {
    @Override
    public Optional<MasterElection.Master> current() {
      return master;
    }

    @Override
    public boolean accept(long epoch) {
      return epoch >= highestEpoch;
    }
  }

  @BeforeEach
  void make() {
    Clock clock = Clock.systemUTC();
    PeerRpc rpc = new PeerRpc(peers);
    environment.hearAll(Instant.now());
    SessionAllocator allocator =
        new SessionAllocator(
            environment,
            service -> new ServicePolicy(new PolicySpec(policy, Map.of()), ClientLink.AUTO),
            clock);
    slave =
        new SlaveRole(
            environment,
            new Master(),
            reviewed::add,
            new ServerSelector(environment, allocator, rpc, Runnable::run, LIMITS, clock),
            rpc,
            Runnable::run,
            LIMITS,
            log);
    for (ServerId server : List.of(SELF, B, C)) {
      peers.answer(server, DistributionMessages.RESERVE, asked -> DistributionMessages.Done.OK);
    }
  }

  private void masterSelects(ServerId server, long epoch) {
    peers.answer(
        B,
        DistributionMessages.SELECT,
        asked ->
            new DistributionMessages.Selected(
                server.value(), epoch, true, decision(asked, server)));
  }

  private static Assignment decision(DistributionMessages.Select asked, ServerId to) {
    return new Assignment(
        0,
        Assignment.Kind.ALLOCATION,
        asked.who().session(),
        asked.who().initiator(),
        asked.volume(),
        asked.service(),
        asked.reached(),
        to.value(),
        "a policy",
        B.value(),
        "the master says so",
        Map.of(),
        "");
  }

  private Optional<LoginDecision> decide() {
    CompletableFuture<Optional<LoginDecision>> decision = slave.decide(WHO, TARGET, Set.of());
    assertThat(decision).isDone();
    return decision.join();
  }

  private ServerId decided() {
    ServerId server = decide().orElseThrow().server();
    log.began("s");
    return server;
  }

  @Test
  @Tag("S6")
  void theMasterKeepsTheTurnForAllServers() {
    masterSelects(C, 7);
    assertThat(decided()).isEqualTo(C);
    assertThat(decided()).isEqualTo(C);
    assertThat(peers.calls)
        .containsExactly(
            DistributionMessages.SELECT + " " + B, DistributionMessages.SELECT + " " + B);
    assertThat(log.newest("s", 9)).hasSize(2);
  }

  @Test
  @Tag("M1")
  void theMasterDecidesUnderThePolicyThatIsCalledSo() {
    policy = "master";
    masterSelects(C, 7);
    LoginDecision decision = decide().orElseThrow();
    assertThat(decision.server()).isEqualTo(C);
    assertThat(decision.isReserved()).isTrue();
    assertThat(decision.assignment().by()).isEqualTo(B.value());
  }

  @Test
  @Tag("S6")
  void withoutAMasterAServersOwnTurnBeginsWithItself() {
    master = Optional.empty();
    assertThat(List.of(decided(), decided(), decided(), decided()))
        .containsExactly(SELF, B, C, SELF);
  }

  @Test
  @Tag("S6")
  @Tag("M6")
  void whenTheMasterIsGoneTheTurnContinuesFromWhomItSelectedLast() {
    masterSelects(B, 7);
    decided();
    peers.silence(B, DistributionMessages.SELECT);
    assertThat(decided()).isEqualTo(C);
  }

  @Test
  @Tag("M6")
  void aSelectionByAnEarlierMasterIsReplacedByALocalDecision() {
    masterSelects(C, 6);
    assertThat(decided()).isEqualTo(SELF);
  }

  @Test
  void theOtherPoliciesDecideWhereTheClientIs() {
    policy = "least-loaded";
    masterSelects(C, 7);
    assertThat(decide()).isPresent();
    assertThat(peers.calls).doesNotContain(DistributionMessages.SELECT + " " + B);
    assertThat(reviewed).containsExactly("gold");
  }

  @Test
  @Tag("M5")
  void noServerIsAskedAfterTwoRefusals() {
    master = Optional.empty();
    decided();
    for (ServerId full : List.of(B, C)) {
      peers.answer(
          full,
          DistributionMessages.RESERVE,
          asked -> new DistributionMessages.Done(false, "full"));
    }
    assertThat(decide()).isEmpty();
    assertThat(peers.calls)
        .containsExactly(
            DistributionMessages.RESERVE + " " + B, DistributionMessages.RESERVE + " " + C);
  }

  @Test
  @Tag("M5")
  void ifTheFirstRefusesTheNextOneIsAsked() {
    master = Optional.empty();
    decided();
    peers.silence(B, DistributionMessages.RESERVE);
    assertThat(decided()).isEqualTo(C);
    assertThat(log.newest("s", 9))
        .extracting(Assignment::to)
        .containsExactly("server-c", "server-a");
  }

  @Test
  @Tag("M6")
  void aMasterThatHangsIsNotWaitedForAgainAsTheDestination() {
    masterSelects(SELF, 7);
    decided();
    peers.hang(B, DistributionMessages.SELECT);

    assertThat(decided()).isEqualTo(C);
  }
}
