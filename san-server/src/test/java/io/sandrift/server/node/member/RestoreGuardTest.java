package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreGuardTest {

  private static final QuorumMember OWN = new QuorumMember(1, "192.0.2.11", true);
  private static final List<QuorumMember> THREE =
      List.of(
          OWN, new QuorumMember(2, "192.0.2.12", true), new QuorumMember(3, "192.0.2.13", true));
  private static final long SAVED = 0x10000000aL;
  private static final QuorumConfiguration NEWER = new QuorumConfiguration(SAVED + 1, THREE);

  private ClusterDirectory directory;
  private RestoreGuard guard;

  @BeforeEach
  void makeGuard(@TempDir Path path) {
    directory = new ClusterDirectory(path);
    guard = new RestoreGuard(directory, new Machine(1, "a", "192.0.2.11", "", false, "", false));
  }

  @Test
  void aFormerOnlyVoterGivesUpItsDataForTheLeadersList() throws IOException {
    zooKeeperSaves(List.of(OWN, new QuorumMember(2, "192.0.2.12", false)));

    guard.onLeaderConfiguration(NEWER, false);

    assertThat(guard.dropOutdatedData()).isTrue();
    assertThat(directory.zookeeper()).doesNotExist();
    assertThat(directory.seats()).isEqualTo(THREE);
  }

  @Test
  void anOnlyVoterIgnoresALeaderWithAnOlderList() throws IOException {
    zooKeeperSaves(List.of(OWN));

    guard.onLeaderConfiguration(new QuorumConfiguration(SAVED - 1, THREE), true);

    assertThat(guard.dropOutdatedData()).isFalse();
  }

  @Test
  void aVoterThatHasOnlyMissedAChangeKeepsItsData() throws IOException {
    zooKeeperSaves(THREE);

    guard.onLeaderConfiguration(NEWER, false);

    assertThat(guard.dropOutdatedData()).isFalse();
  }

  @Test
  void theLeaderOfASecondEnsembleGivesUp() throws IOException {
    zooKeeperSaves(THREE);

    guard.onLeaderConfiguration(NEWER, true);

    assertThat(guard.isOutdated()).isTrue();
  }

  @Test
  void aLeaderOfSeveralVotersDoesNotYieldToALoneOne() throws IOException {
    zooKeeperSaves(THREE);

    guard.onLeaderConfiguration(
        new QuorumConfiguration(SAVED + 1, List.of(new QuorumMember(2, "192.0.2.12", true))), true);

    assertThat(guard.isOutdated()).isFalse();
  }

  @Test
  void anOnlyVoterListensForTheLeaderBeforeItStarts() throws IOException {
    zooKeeperSaves(List.of(OWN));
    AtomicInteger looks = new AtomicInteger();

    guard.listen(
        () -> {
          if (looks.incrementAndGet() == 3) {
            guard.onLeaderConfiguration(NEWER, false);
          }
          return true;
        });

    assertThat(guard.isOutdated()).isTrue();
  }

  private void zooKeeperSaves(List<QuorumMember> seats) throws IOException {
    Path file =
        Files.createDirectories(directory.zookeeper())
            .resolve("zoo.cfg.dynamic." + Long.toHexString(SAVED));
    Files.write(file, seats.stream().map(QuorumMember::line).toList());
    Files.writeString(file.resolveSibling("zoo.cfg"), "dynamicConfigFile=" + file);
  }
}
