package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.volume.cli.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResetCommandTest {
  @ParameterizedTest
  @CsvSource({"198.51.100.77, hasn't the address", "127.0.0.1, members.json can't be read"})
  void aPossibleMemberNeedsForce(String address, String why, @TempDir Path path) throws Exception {
    new ClusterDirectory(path)
        .save(
            new MachineState(
                MachineState.Stage.MEMBER,
                new Machine(1, "a", address, "", false, "", false),
                path.resolve("data").toString(),
                new MachineState.Cluster("id", "", 1)));
    StringWriter said = new StringWriter();

    int ended =
        Sandrift.commandLine(Map.of())
            .setErr(new PrintWriter(said))
            .execute("cluster", "reset", "--cluster-dir", path.toString());

    assertThat(ended).isEqualTo(ExitCode.CONFLICT);
    assertThat(said.toString()).contains(why, "--force");
  }
}
