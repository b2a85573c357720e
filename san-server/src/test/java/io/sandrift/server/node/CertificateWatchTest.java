package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.node.member.MachineKeys;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateWatchTest {

  private static final MachineState STATE =
      new MachineState(
          MachineState.Stage.MEMBER,
          new Machine(1, "a", "192.0.2.11", "", true, "", false),
          "/data",
          new MachineState.Cluster("id", "", Duration.ofDays(360).toMillis()));
  private static final Instant START = Instant.parse("2026-11-21T09:00:00Z");

  @TempDir static Path path;
  private static NodeSettings settings;

  @BeforeAll
  static void makeCertificate() throws Exception {
    ClusterDirectory directory = new ClusterDirectory(path);
    MachineKeys keys = new MachineKeys(directory, () -> START);
    keys.install(new MachineKeys.Shared(keys.newAuthority(STATE.names()), "password", ""));
    keys.renewIfDue(STATE);
    SettingsReader reader = new SettingsReader().flag(ServerSettings.CLUSTER_DIR, path.toString());
    MachineSettings.addTo(reader, directory, STATE);
    settings = reader.conclude();
  }

  @Test
  void aCertificateThatMissedItsRenewalIsReported() {
    assertThat(findingOn(299, Optional.of(STATE))).isEmpty();
    assertThat(findingOn(301, Optional.of(STATE)).orElseThrow().summary())
        .contains("why it isn't renewed");
  }

  @Test
  void anAdministratorsCertificateIsReportedAMonthBeforeItsEnd() {
    assertThat(findingOn(329, Optional.empty())).isEmpty();
    assertThat(findingOn(331, Optional.empty()).orElseThrow().summary())
        .contains("replace the file");
  }

  @Test
  void theServersReportAWitnessesCertificate() {
    EnsembleState state =
        new EnsembleState(
            Roster.of(STATE.machine()),
            List.of(),
            1,
            Map.of(1, new MemberStatus(true, START.toEpochMilli(), "")));

    assertThat(EnsembleMaintenance.findings(state, STATE.cluster(), Set.of(), START))
        .extracting(Finding::type)
        .containsExactly(AlertType.CERTIFICATE_EXPIRING);
  }

  private static Optional<Finding> findingOn(int day, Optional<MachineState> machine) {
    return new CertificateWatch(
            settings, new ServerId("a"), machine, () -> START.plus(Duration.ofDays(day)))
        .finding();
  }
}
