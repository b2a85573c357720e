package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.ReplicaStatus;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class MoveStatusTest {
  private final MoveStatus copied = new MoveStatus(true, 7, "");

  @Test
  void aCopyThatIsKeptForADifferenceSaysWhereToLook() {
    ReplicaStatus primary =
        new ReplicaStatus(0, true, 1, false, Map.of(), Map.of(), Set.of(), true);

    assertThat(new MoveStatus(true, 0, "").with(primary).obstacle())
        .contains("the copies differ", "sandrift store scrub");
  }

  @Test
  void aMoveNamesTheServerThatARepairWaitsFor() {
    assertThat(copied.with(awaiting(Set.of(new ServerId("b")))).obstacle())
        .contains("damaged", "copy at b");
  }

  @Test
  void aMoveThatIsOnlyBeingCheckedHasNoObstacle() {
    assertThat(copied.with(awaiting(Set.of()))).isEqualTo(copied);
  }

  private static ReplicaStatus awaiting(Set<ServerId> servers) {
    return new ReplicaStatus(0, true, 1, false, Map.of(), Map.of(), servers, false);
  }
}
