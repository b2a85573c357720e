package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("M6")
@Timeout(90)
class MasterElectionTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ServerId A = new ServerId("server-a");
  private static final ServerId B = new ServerId("server-b");

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final List<String> elections = new CopyOnWriteArrayList<>();

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  @AfterEach
  void stop() throws Exception {
    thread.shutdownNow();
  }

  @Test
  void theFirstServerIsTheMasterAndAllServersSeeIt() throws Exception {
    try (MasterElection first = started(A);
        MasterElection second = mastership(B)) {
      second.start();
      Awaitility.await().atMost(TIMEOUT).until(() -> second.current().isPresent());
      assertThat(second.current().orElseThrow().server()).isEqualTo(A);
      assertThat(second.current().orElseThrow().epoch()).isEqualTo(first.ownEpoch());
      assertThat(second.ownEpoch()).isZero();
    }
  }

  @Test
  void theNextMasterHasAHigherEpochAndInvalidatesOldDecisions() throws Exception {
    MasterElection first = started(A);
    long before = first.ownEpoch();
    try (MasterElection second = mastership(B)) {
      second.start();
      Awaitility.await().atMost(TIMEOUT).until(() -> second.current().isPresent());
      assertThat(second.accept(before)).isTrue();
      first.close();
      Awaitility.await().atMost(TIMEOUT).until(() -> second.ownEpoch() != 0);
      assertThat(second.ownEpoch()).isGreaterThan(before);
      assertThat(second.accept(before)).isFalse();
    }
  }

  @Test
  void aMasterThatSeesAHigherEpochStepsDown() throws Exception {
    try (MasterElection paused = started(A)) {
      assertThat(paused.accept(paused.ownEpoch() + 1)).isTrue();
      assertThat(paused.ownEpoch()).isZero();
    }
  }

  @Test
  void theElectionCallbackNamesThePreviousMaster() throws Exception {
    MasterElection first = started(A);
    long before = first.ownEpoch();
    try (MasterElection second = mastership(B)) {
      second.start();
      Awaitility.await().atMost(TIMEOUT).until(() -> second.current().isPresent());
      first.close();
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(elections)
                      .containsExactly(
                          "none then server-a", "server-a of epoch " + before + " then server-b"));
    }
  }

  private MasterElection mastership(ServerId id) {
    return new MasterElection(
        zookeeper,
        id,
        thread,
        (before, now) ->
            elections.add(
                before.map(master -> master.server() + " of epoch " + master.epoch()).orElse("none")
                    + " then "
                    + now.server()));
  }

  private MasterElection started(ServerId id) throws Exception {
    MasterElection election = mastership(id);
    election.start();
    Awaitility.await().atMost(TIMEOUT).until(() -> election.ownEpoch() != 0);
    return election;
  }
}
