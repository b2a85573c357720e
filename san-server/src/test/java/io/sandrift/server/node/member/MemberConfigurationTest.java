package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberConfigurationTest {

  private static final QuorumMember FIRST = new QuorumMember(1, "192.0.2.11", true);
  private static final QuorumMember VOTER = new QuorumMember(2, "192.0.2.12", true);
  private static final QuorumMember OBSERVER = new QuorumMember(2, "192.0.2.12", false);
  private static final MachineState STATE =
      new MachineState(
          MachineState.Stage.MEMBER,
          new Machine(2, "b", "192.0.2.12", "", false, "", false),
          "/data",
          new MachineState.Cluster("id", "", 1));

  private ClusterDirectory directory;

  @BeforeEach
  void makeDirectory(@TempDir Path path) {
    directory = new ClusterDirectory(path);
  }

  @Test
  void aVoterThatHasLostItsDataStartsAsAnObserver() throws Exception {
    directory.saveMembers(List.of(FIRST, VOTER));

    assertThat(seatsAtStart()).containsExactly(FIRST, OBSERVER);
  }

  @Test
  void onlyTheFounderMayVoteWithoutData() throws Exception {
    Path permission = directory.zookeeper().resolve("data/initialize");
    directory.saveMembers(List.of(VOTER));

    MemberConfiguration.write(directory, STATE);
    assertThat(permission).doesNotExist();

    MemberConfiguration.write(directory, STATE.at(MachineState.Stage.FOUNDING));
    assertThat(permission).exists();
  }

  @Test
  void aFounderThatOthersHaveJoinedMayNotVoteWithoutData() throws Exception {
    directory.saveMembers(List.of(FIRST, VOTER));

    MemberConfiguration.write(directory, STATE.at(MachineState.Stage.FOUNDING));

    assertThat(directory.zookeeper().resolve("data/initialize")).doesNotExist();
  }

  @Test
  void aRestartKeepsZooKeepersOwnList() throws Exception {
    zooKeeperSaves(FIRST.line() + "\n" + VOTER.line());

    assertThat(seatsAtStart()).containsExactly(FIRST, VOTER);
  }

  @Test
  void aMemberStartsInTheMiddleOfItsPromotion() throws Exception {
    zooKeeperSaves(FIRST.line());

    assertThat(seatsAtStart()).containsExactly(FIRST, OBSERVER);
  }

  private void zooKeeperSaves(String lines) throws Exception {
    Path file = Files.createDirectories(directory.zookeeper()).resolve("zoo.cfg.dynamic.100000005");
    Files.writeString(file, lines);
    Files.writeString(file.resolveSibling("zoo.cfg"), "dynamicConfigFile=" + file);
  }

  private List<QuorumMember> seatsAtStart() throws Exception {
    Properties written = new Properties();
    written.load(new StringReader(Files.readString(MemberConfiguration.write(directory, STATE))));
    return QuorumMember.parse(Files.readString(Path.of(written.getProperty("dynamicConfigFile"))));
  }
}
