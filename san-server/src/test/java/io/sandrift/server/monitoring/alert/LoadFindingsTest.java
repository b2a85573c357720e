package io.sandrift.server.monitoring.alert;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SampleJson;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LoadFindingsTest {

  @Test
  void aStoreThatHoldsWritesBackIsStalled() throws Exception {
    String json = "{'server': 'a', 'at': '2026-11-02T03:00:00Z', 'storeStalled': 1}";
    Sample sample = SampleJson.decode(json.replace('\'', '"').getBytes(UTF_8));
    ServerLoad load =
        new ServerLoad(
            sample.server(),
            Liveness.ALIVE,
            false,
            Set.of(),
            sample,
            Pressure.NONE,
            0,
            Instant.EPOCH);

    assertThat(LoadFindings.withoutExplainedStall(LoadFindings.of(load, SystemLoad.EMPTY, 0), true))
        .extracting(Finding::type)
        .containsExactly(AlertType.STORE_STALLED);
  }

  @Test
  void aHungDiskIsOneAlert() {
    Finding hung = new Finding(AlertType.DISK_HUNG, "");
    Finding stalled = new Finding(AlertType.STORE_STALLED, "");

    assertThat(LoadFindings.withoutExplainedStall(List.of(stalled, hung), true))
        .containsExactly(hung);
  }

  @Test
  void aStoreWhoseDisksTakeNoCopiesIsNotStalled() {
    Finding stalled = new Finding(AlertType.STORE_STALLED, "");

    assertThat(LoadFindings.withoutExplainedStall(List.of(stalled), false)).isEmpty();
  }

  @Test
  void aBusyServerBesideAnIdleOneIsAnImbalance() {
    assertThat(imbalance(server("a", 0.8, false), server("b", 0, false))).isPresent();
  }

  @Test
  void aDrainingServerMakesNoImbalance() {
    assertThat(imbalance(server("a", 0.8, false), server("b", 0, true))).isEmpty();
  }

  @Test
  void aNearlyIdleClusterIsNotImbalanced() {
    assertThat(imbalance(server("a", 0.4, false), server("b", 0, false))).isEmpty();
  }

  private static Optional<Finding> imbalance(ServerLoad... servers) {
    return LoadFindings.ofCluster(SystemLoad.of(Instant.EPOCH, List.of(servers)));
  }

  private static ServerLoad server(String id, double value, boolean isDraining) {
    Pressure pressure = new Pressure(value, Map.of());
    return new ServerLoad(
        new ServerId(id), Liveness.ALIVE, isDraining, Set.of(), null, pressure, 0, Instant.EPOCH);
  }
}
