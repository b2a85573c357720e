package io.sandrift.server.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerRemovalTest {
  private static final PlanResult PLANNED =
      new PlanResult.Planned(new Plan("remove a", List.of(), 0, List.of()));
  private static final PlanResult REFUSED = new PlanResult.Refused("too few servers");

  private boolean isFitted;

  @Test
  void aRemovalThatIsRefusedAnywayLeavesTheTrashAlone() {
    assertThat(plan(REFUSED, REFUSED)).isEqualTo(REFUSED);
    assertThat(isFitted).isFalse();
  }

  @Test
  void aRemovalThatFitsLeavesTheTrashAlone() {
    assertThat(plan(PLANNED, PLANNED)).isEqualTo(PLANNED);
    assertThat(isFitted).isFalse();
  }

  @Test
  void aTrashThatFitsNowhereIsNamedInTheRefusal() {
    PlanResult planning = ServerRemoval.planDespiteTrash(() -> REFUSED, () -> PLANNED, () -> {});

    assertThat(((PlanResult.Refused) planning).reason()).contains("'sandrift trash empty'");
  }

  @Test
  void theTrashGetsFewerReplicasIfItIsTheOnlyObstacle() {
    assertThat(plan(REFUSED, PLANNED)).isEqualTo(PLANNED);
    assertThat(isFitted).isTrue();
  }

  private PlanResult plan(PlanResult withTrash, PlanResult withoutTrash) {
    return ServerRemoval.planDespiteTrash(
        () -> isFitted ? withoutTrash : withTrash, () -> withoutTrash, () -> isFitted = true);
  }
}
