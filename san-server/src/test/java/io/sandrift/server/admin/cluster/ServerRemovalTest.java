package io.sandrift.server.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.Planning;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerRemovalTest {
  private static final Planning PLANNED =
      new Planning.Planned(new Plan("remove a", List.of(), 0, List.of()));
  private static final Planning REFUSED = new Planning.Refused("too few servers");

  private boolean isPurged;

  @Test
  void aRemovalThatIsRefusedAnywayLeavesTheTrashAlone() {
    assertThat(plan(REFUSED, REFUSED)).isEqualTo(REFUSED);
    assertThat(isPurged).isFalse();
  }

  @Test
  void aRemovalThatFitsLeavesTheTrashAlone() {
    assertThat(plan(PLANNED, PLANNED)).isEqualTo(PLANNED);
    assertThat(isPurged).isFalse();
  }

  @Test
  void theTrashGivesWayIfItIsTheOnlyObstacle() {
    assertThat(plan(REFUSED, PLANNED)).isEqualTo(PLANNED);
    assertThat(isPurged).isTrue();
  }

  private Planning plan(Planning withTrash, Planning withoutTrash) {
    return ServerRemoval.planDespiteTrash(
        () -> isPurged ? withoutTrash : withTrash, () -> withoutTrash, () -> isPurged = true);
  }
}
