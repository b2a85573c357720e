package io.sandrift.deploy.csi.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeLeasesTest {

  private static final long OVERDUE = NodeLeases.OVERDUE.toNanos();
  private final NodeLeases leases = new NodeLeases();

  @Test
  void aNodeIsOverdueOnlyAfterItsLeaseWasSeenUnchanged() {
    assertThat(leases.overdue(Map.of("a", "1970", "b", "1970"), 0)).isEmpty();
    assertThat(leases.overdue(Map.of("a", "1970", "b", "1971"), OVERDUE - 1)).isEmpty();
    assertThat(leases.overdue(Map.of("a", "1970", "b", "1971"), OVERDUE)).containsExactly("a");
  }

  @Test
  void anOutageOfKubernetesMakesNoNodeOverdue() {
    leases.overdue(Map.of("a", "1970"), 0);
    leases.forget();
    assertThat(leases.overdue(Map.of("a", "1970"), 2 * OVERDUE)).isEmpty();
  }

  @Test
  void moreThanAThirdOfTheNodesAreTooMany() {
    assertThat(
            List.of(
                NodeLeases.areTooMany(1, 2),
                NodeLeases.areTooMany(2, 6),
                NodeLeases.areTooMany(2, 5)))
        .containsExactly(false, false, true);
  }
}
