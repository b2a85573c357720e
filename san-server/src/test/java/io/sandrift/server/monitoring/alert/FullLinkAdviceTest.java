package io.sandrift.server.monitoring.alert;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SampleJson;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S10")
class FullLinkAdviceTest {
  private static final int SPEED = 10_000_000;

  @ParameterizedTest
  @CsvSource({
    "4, copies, 0, true, no other server admits hosts",
    "4, copies, 0.9, false, links are as busy",
    "1, copies, 0, false, one session causes most",
    "4, primaries, 0, false, data wouldn't follow",
    "4, copies, 0, false, only the policy"
  })
  void theAlertSaysWhyAFullLinkStaysFull(
      int sessions, String following, double otherShare, boolean isOtherDraining, String reason)
      throws Exception {
    ServerLoad full = server("a", 1, sessions, following, false);
    ServerLoad other = server("b", otherShare, 0, "", isOtherDraining);

    assertThat(LoadFindings.of(full, SystemLoad.of(Instant.EPOCH, List.of(full, other)), 0))
        .singleElement()
        .satisfies(
            finding -> {
              assertThat(finding.type()).isEqualTo(AlertType.SATURATED);
              assertThat(finding.toString()).contains("full at 80 Mbit/s", reason);
            });
  }

  @Test
  void aFullLinkThatNoHostUsesRaisesNoAlert() throws Exception {
    ServerLoad full = server("a", 1, 0, "", false);
    ServerLoad other = server("b", 0, 0, "", false);

    assertThat(LoadFindings.of(full, SystemLoad.of(Instant.EPOCH, List.of(full, other)), 0))
        .isEmpty();
  }

  @Test
  void aFullLinkRaisesTheAlertIfAnotherServersSessionsNeedItsData() throws Exception {
    ServerLoad full = server("a", 1, 0, "", false);
    ServerLoad other = server("b", 0.5, 1, "nothing", false);

    assertThat(LoadFindings.of(full, SystemLoad.of(Instant.EPOCH, List.of(full, other)), 0))
        .singleElement()
        .asString()
        .contains("its own sessions cause little");
  }

  /** All sessions read volumes that are at server a. */
  private static ServerLoad server(
      String name, double share, int sessions, String following, boolean isDraining)
      throws Exception {
    String session =
        """
        {'session': 's', 'client': 'h', 'service': 'default', 'since': '2026-11-02T03:00:00Z',
         'bytes': %d, 'traffic': {'following': '%s', 'read': %1$d, 'copies': 1,
         'led': {'a': 1}, 'held': {'a': 1}}}"""
            .formatted(SPEED / Math.max(1, sessions), following);
    String json =
        """
        {'server': '%s', 'at': '2026-11-02T03:00:00Z', 'readBytes': %d, 'clients': %s,
         'link': {'out': %s, 'speed': %d, 'set': true, 'hosts': true, 'full': %b}}"""
            .formatted(
                name,
                sessions > 0 ? SPEED : 0,
                Collections.nCopies(sessions, session),
                share * SPEED,
                SPEED,
                share == 1);
    Sample sample = SampleJson.decode(json.replace('\'', '"').getBytes(UTF_8));
    return new ServerLoad(
        sample.server(),
        Liveness.ALIVE,
        isDraining,
        Set.of(),
        sample,
        PressureFormula.DEFAULT.of(sample),
        0,
        Instant.EPOCH);
  }
}
