package io.sandrift.server.balance;

import static io.sandrift.server.balance.OneServer.A;
import static io.sandrift.server.balance.OneServer.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.MemoryPeers;
import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers share one view of the volumes. Each volume's host is at the server in its name. */
@Tag("S3")
class EmptyVolumeLocalizerTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final ServerId C = new ServerId("c");

  @TempDir private Path directory;
  private final MemoryPeers peers = new MemoryPeers(any -> true);
  private final List<EmptyVolumeLocalizer> running = new ArrayList<>();
  private final List<VolumeId> planned = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> zookeeperAnswers = new CompletableFuture<>();
  private volatile Runnable beforePlan = () -> {};
  private OneServer server;
  private EmptyVolumeLocalizer atB;
  private EmptyVolumeLocalizer atC;

  private final PlannerMoves plans =
      new PlannerMoves() {
        @Override
        public List<PlanRecord> history() {
          return List.of();
        }

        @Override
        public OptionalLong runForPlanner(Plan plan, long bytesPerSecond) {
          beforePlan.run();
          planned.add(plan.moves().get(0).volumeId());
          // The primary roles aren't requested then, which this fixture couldn't hand over.
          return OptionalLong.empty();
        }

        @Override
        public void stopPlanner() {}

        @Override
        public PlanState stateOf(long id) {
          return PlanState.DONE;
        }

        @Override
        public List<PlanRecord> unfinished() {
          return List.of();
        }
      };

  @BeforeEach
  void start() throws Exception {
    server = new OneServer(directory);
    start(A);
    atB = start(B);
    atC = start(C);
  }

  @AfterEach
  void close() {
    zookeeperAnswers.complete(null);
    running.forEach(EmptyVolumeLocalizer::close);
    peers.close();
    server.close();
  }

  @Test
  void aServerThatWaitsForZooKeeperStillLetsOthersBecomeHomes() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    beforePlan =
        () -> {
          if (isFirst.getAndSet(false)) {
            zookeeperAnswers.join();
          }
        };
    atC.hostArrived(striped("c1"), false);
    await().atMost(TIMEOUT).untilFalse(isFirst);
    VolumeId second = striped("b1");

    atB.hostArrived(second, false);

    await().atMost(TIMEOUT).until(() -> planned.contains(second));
  }

  @Test
  void aPlanThatOtherServersCrowdedOutIsBegunAgain() {
    beforePlan =
        () -> {
          beforePlan = () -> {};
          throw new UnavailableException("others changed it meanwhile");
        };
    VolumeId volume = striped("c1");

    atC.hostArrived(volume, false);

    await().atMost(TIMEOUT).until(() -> planned.contains(volume));
  }

  @Test
  void onlyAHostOnThisMachineTakesAVolumeFromItsHome() {
    VolumeId ofRemoteHost = server.add("c1", 3, "", false, Locality.AUTO);
    VolumeId ofOwnHost = server.add("c2", 3, "", false, Locality.AUTO);

    atC.hostArrived(ofRemoteHost, false);
    atC.hostArrived(ofOwnHost, true);

    await().atMost(TIMEOUT).until(() -> planned.contains(ofOwnHost));
    assertThat(planned).containsExactly(ofOwnHost);
  }

  @Test
  void aVolumeWithoutAHostsSessionHereStaysStriped() {
    VolumeId usedElsewhere = striped("b1");
    VolumeId usedHere = striped("c1");

    atC.hostArrived(usedElsewhere, false);
    atC.hostArrived(usedHere, false);

    await().atMost(TIMEOUT).until(() -> planned.contains(usedHere));
    assertThat(planned).containsExactly(usedHere);
  }

  private VolumeId striped(String name) {
    VolumeId id = server.add(name, 3, "", false, Locality.AUTO);
    server.place(id, 1, List.of(B, C), List.of(B, C));
    server.place(id, 2, List.of(C, A), List.of(C, A));
    return id;
  }

  private EmptyVolumeLocalizer start(ServerId self) {
    EmptyVolumeLocalizer localizer =
        new EmptyVolumeLocalizer(
            new BalanceAgent.LocalComponents(
                self, server.disks, null, server, null, null, () -> false),
            volume -> volume.value().startsWith(self.value()) ? 1 : 0,
            () -> Stream.of(A, B, C).map(EmptyVolumeLocalizerTest::member).toList(),
            volume -> true,
            plans,
            peers.at(self));
    running.add(localizer);
    localizer.start();
    return localizer;
  }

  private static Member member(ServerId id) {
    return new Member(
        id,
        UUID.randomUUID(),
        List.of("127.0.0.1:1"),
        "127.0.0.1:2",
        "127.0.0.1:3",
        1,
        Set.of(),
        "1",
        Instant.EPOCH);
  }
}
