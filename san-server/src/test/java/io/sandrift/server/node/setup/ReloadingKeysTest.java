package io.sandrift.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.MachineKeys;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingKeysTest {
  @Test
  void theRootIsShownToJoinersButNotToBrowsers(@TempDir Path path) throws Exception {
    ClusterDirectory directory = new ClusterDirectory(path);
    MachineState state =
        new MachineState(
            MachineState.Stage.MEMBER,
            new Machine(1, "a", "192.0.2.11", "", false, "", false),
            "/data",
            new MachineState.Cluster("id", "", 600_000));
    MachineKeys keys = new MachineKeys(directory, InstantSource.system());
    keys.install(new MachineKeys.Shared(keys.newAuthority(state.names()), "password", ""));
    keys.renewIfDue(state);
    Path own = directory.certificate();

    assertThat(new ReloadingKeys(own, own).getCertificateChain("0")).hasSize(2);
    assertThat(
            new ReloadingKeys(own, own, directory.dashboardCertificate()).getCertificateChain("0"))
        .hasSize(1);
  }
}
