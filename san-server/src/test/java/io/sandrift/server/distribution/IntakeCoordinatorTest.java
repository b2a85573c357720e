package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.service.IntakeClaim;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.task.Worker;
import io.sandrift.server.distribution.policy.IntakeState;
import io.sandrift.server.distribution.policy.PolicySpec;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests one server's handling of intakes, with a real ZooKeeper, scripted peers, and virtual time.
 */
@Timeout(90)
class IntakeCoordinatorTest {

  private static final ServerId SELF = FakeDistributionEnvironment.SELF;
  private static final ServerId B = new ServerId("server-b");
  private static final ServerId C = new ServerId("server-c");

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledExecutorService waiting = Executors.newSingleThreadScheduledExecutor();
  private final ScriptedPeers peers = new ScriptedPeers();
  private final FakeDistributionEnvironment environment = new FakeDistributionEnvironment(B, C);
  private volatile Instant now = Instant.ofEpochSecond(1_000_000);

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private IntakeCoordinator intakes;

  private final class Moved extends Clock {
    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  @BeforeEach
  void start() throws Exception {
    Clock clock = new Moved();
    environment.hearAll(now);
    Map<String, String> values = Map.of("choice", "identifier");
    intakes =
        new IntakeCoordinator(
            environment,
            new SessionAllocator(
                environment,
                service -> new ServicePolicy(new PolicySpec("intake", values), ClientLink.AUTO),
                clock),
            zookeeper,
            new PeerRpc(peers, thread),
            new Worker(thread),
            new Worker(waiting),
            new RoleChangeLog(zookeeper, waiting),
            clock);
  }

  @AfterEach
  void stop() throws Exception {
    intakes.close();
    thread.shutdownNow();
    waiting.shutdownNow();
  }

  /** Delivers another server's announcement. */
  private void announced(ServerId intake, long epoch) throws Exception {
    IntakeState state = new IntakeState("gold", intake, null, epoch, now);
    byte[] data = Json.bytes(IntakeTable.announcement(state));
    zookeeper
        .create()
        .orSetData()
        .creatingParentsIfNeeded()
        .forPath(IntakeTable.INTAKES + "/gold", data);
    peers
        .ask(intake, DistributionMessages.INTAKE, IntakeTable.announcement(state))
        .get(30, TimeUnit.SECONDS);
  }

  /** Advances the clock, while this server keeps checking the intake against the rules. */
  private void pass(int seconds) throws Exception {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      CompletableFuture.supplyAsync(() -> intakes.review("gold"), thread)
          .thenCompose(done -> done)
          .get(30, TimeUnit.SECONDS);
    }
  }

  private NodeIntake gold() {
    return intakes.announced().get(0);
  }

  @Test
  @Tag("I7")
  void aSilentIntakeThatAlsoIgnoresProbesIsReplaced() throws Exception {
    announced(B, 4);
    pass(7);
    assertThat(gold()).isEqualTo(new NodeIntake("gold", B, 4));
    // By identifier, server-c is first in line, so this server waits for its turn.
    pass(2);
    assertThat(gold()).isEqualTo(new NodeIntake("gold", SELF, 5));
    assertThat(peers.calls)
        .contains(
            DistributionMessages.INTAKE + " " + C, DistributionMessages.INTAKE_CONFIRMED + " " + B);
  }

  @Test
  @Tag("I7")
  void anIntakeThatAnswersIsNeverReplacedHoweverLateItsMessagesAre() throws Exception {
    peers.answer(B, DistributionMessages.INTAKE, news -> new DistributionMessages.Done(false, ""));
    announced(B, 4);
    pass(120);
    assertThat(gold()).isEqualTo(new NodeIntake("gold", B, 4));
    assertThat(
            peers.calls.stream()
                .filter(call -> call.equals(DistributionMessages.INTAKE + " " + B))
                .count())
        .as("asked after each silence, and not all the time")
        .isBetween(5L, 20L);
  }

  @Test
  @Tag("I7")
  void anIntakeThatIsTooBusyToAnswerGetsASecondSilencePeriod() throws Exception {
    environment.isRunning = true;
    announced(B, 4);
    pass(15);
    assertThat(gold().intake()).isEqualTo(B);
    pass(3);
    assertThat(gold().intake()).isEqualTo(SELF);
  }

  @Test
  @Tag("I7")
  void aSingleAnswerRestartsTheSilencePeriod() throws Exception {
    environment.isRunning = true;
    announced(B, 4);
    pass(15);
    peers.answer(B, DistributionMessages.INTAKE, news -> new DistributionMessages.Done(false, ""));
    pass(1);
    peers.silence(B, DistributionMessages.INTAKE);
    pass(15);
    assertThat(gold().intake()).isEqualTo(B);
  }

  @Test
  @Tag("I7")
  void serverThatHasJustStartedListeningDoesNotTakeOver() throws Exception {
    announced(B, 4);
    environment.hearAll(Instant.EPOCH);
    pass(7);
    assertThat(gold().intake()).isEqualTo(B);
    assertThat(peers.calls).doesNotContain(DistributionMessages.INTAKE + " " + B);
  }

  @Test
  @Tag("I7")
  void anIntakeThatLeavesHandsOverBeforeItGoes() throws Exception {
    announced(SELF, 4);
    environment.leave(now);
    CompletableFuture.supplyAsync(intakes::leave, thread)
        .thenCompose(done -> done)
        .get(30, TimeUnit.SECONDS);
    assertThat(gold()).isEqualTo(new NodeIntake("gold", B, 5));
    assertThat(peers.calls)
        .contains(DistributionMessages.INTAKE + " " + B, DistributionMessages.INTAKE + " " + C);
  }

  @Test
  @Tag("I9")
  void theNodesOwnListNamesTheNextIntakeBeforeItIsAnnounced() throws Exception {
    environment.besides = List.of(SELF, C);
    environment.names = C;
    announced(B, 4);
    pass(9);
    assertThat(environment.claims).containsExactly(new IntakeClaim("gold", 5, B, null));
    assertThat(gold()).isEqualTo(new NodeIntake("gold", C, 5));
  }

  @Test
  void anIntakeNamedByAClockThatIsAheadIsStillReplaced() throws Exception {
    Instant real = now;
    now = real.plusSeconds(3600);
    IntakeState ahead = new IntakeState("gold", B, null, 4, now);
    now = real;
    zookeeper
        .create()
        .creatingParentsIfNeeded()
        .forPath(IntakeTable.INTAKES + "/gold", Json.bytes(IntakeTable.announcement(ahead)));
    peers
        .ask(B, DistributionMessages.INTAKE, IntakeTable.announcement(ahead))
        .get(30, TimeUnit.SECONDS);
    pass(9);
    assertThat(gold().intake()).isEqualTo(SELF);
  }
}
