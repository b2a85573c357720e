package io.sandrift.server.node.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A machine asks for the name of the removed server b, whose data had the id "old". */
class JoinRequestHandlerTest {

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final String REMOVAL = ZnodeTree.DRAINING.path() + "/b";
  private static final String SECRET = "secret";

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private JoinRequestHandler admission;

  @BeforeEach
  void removeAServer(@TempDir Path directory) throws Exception {
    Machine first = new Machine(1, "a", "192.0.2.11", "", false, "first", false);
    MachineState state =
        new MachineState(
            MachineState.Stage.MEMBER, first, "/data", new MachineState.Cluster("id", "", 0));
    MachineKeys keys = new MachineKeys(new ClusterDirectory(directory), InstantSource.system());
    keys.install(new MachineKeys.Shared(new MachineKeys.Authority("", ""), "password", ""));
    RosterZnodes znodes = new RosterZnodes(zookeeper);
    znodes.createRoster(first);
    znodes.update(
        roster ->
            roster.invite(JoinToken.hash(SECRET), Instant.EPOCH.plusSeconds(60), Instant.EPOCH));
    create(ZnodeTree.DATA.path() + "/b", "old");
    create(REMOVAL, "{\"removal\": true}");
    admission = new JoinRequestHandler(zookeeper, state, keys, InstantSource.fixed(Instant.EPOCH));
  }

  @ParameterizedTest
  @CsvSource({"false, ''", "true, ''", "true, old"})
  void aBlankMachineOrAWitnessIsToldToChooseAnotherName(boolean isWitness, String replaces) {
    assertThat(join(isWitness, "", replaces).reason())
        .startsWith("server b was removed")
        .endsWith("choose another with --name");
  }

  @ParameterizedTest
  @CsvSource({"old, ''", "'', old"})
  void aServerThatHasOrReplacesItsDataEndsTheRemoval(String dataId, String replaces)
      throws Exception {
    assertThat(join(false, dataId, replaces).outcome()).isEqualTo(JoinMessages.Outcome.ADMITTED);
    assertThat(zookeeper.checkExists().forPath(REMOVAL)).isNull();
  }

  @Test
  void aServerThatWasOnlyDrainedIsToldToMountItsDisks() throws Exception {
    zookeeper.setData().forPath(REMOVAL, "{}".getBytes(UTF_8));

    assertThat(join(false, "", "").reason()).contains("mount its disks");
  }

  private JoinMessages.Answer join(boolean isWitness, String dataId, String replaces) {
    Machine joiner = new Machine(0, "b", "192.0.2.12", "", isWitness, "second", false);
    return admission.answer(new JoinMessages.Request(SECRET, joiner, "", dataId, replaces));
  }

  private void create(String path, String text) throws Exception {
    zookeeper.create().creatingParentsIfNeeded().forPath(path, text.getBytes(UTF_8));
  }
}
