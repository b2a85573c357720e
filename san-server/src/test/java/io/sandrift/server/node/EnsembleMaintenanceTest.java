package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.node.setup.MachineState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EnsembleMaintenanceTest {

  private static final Machine A = new Machine(1, "a", "192.0.2.11", "", false, "", false);
  private static final Machine B = new Machine(2, "b", "192.0.2.12", "", false, "", false);

  @Test
  void aMemberThatIsDownDuringItsServersMaintenanceRaisesNoAlert() {
    assertThat(whileDown(List.of(A), "a")).isEmpty();
  }

  @Test
  void anotherMemberThatIsDownDuringAMaintenanceRaisesTheAlert() {
    assertThat(whileDown(List.of(A, B), "a"))
        .singleElement()
        .satisfies(finding -> assertThat(finding.summary()).contains("is down on b;"));
  }

  private static List<Finding> whileDown(List<Machine> machines, String inMaintenance) {
    return EnsembleMaintenance.findings(
        new EnsembleState(new Roster(3, machines, List.of()), List.of(), 1, Map.of()),
        new MachineState.Cluster("id", "", 1),
        Set.of(new ServerId(inMaintenance)),
        Instant.EPOCH);
  }
}
