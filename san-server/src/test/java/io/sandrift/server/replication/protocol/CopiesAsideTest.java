package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D2")
class CopiesAsideTest {
  private final OnePartitionFixture scene = new OnePartitionFixture(3, SafetyRule.Book.ALL);

  @Test
  void aCopyThatIsAsideStaysOutOfItsSetAndCatchesUpLater() {
    scene.world.aside = scene.b.id;
    scene.pass(5000);
    scene.write(scene.a);
    assertThat(scene.entry().inSync()).doesNotContain(scene.b.id);

    scene.world.aside = null;

    scene.awaitAllInSync();
  }

  @Test
  void aCopyStaysIfTooFewOthersAreInSync() {
    scene.world.minInSync = 3;
    scene.world.aside = scene.b.id;
    long epoch = scene.entry().epoch();

    scene.pass(5000);

    assertThat(scene.entry().epoch()).isEqualTo(epoch);
  }

  @Test
  void aCopyReturnsWithoutTheMasterOnceItIsNeeded() {
    scene.world.minInSync = 2;
    scene.world.aside = scene.b.id;
    scene.await(() -> !scene.entry().inSync().contains(scene.b.id));

    scene.world.servers().get(2).kill();
    scene.pass(5000);

    assertThat(scene.entry().inSync()).containsExactly(scene.a.id, scene.b.id);
  }

  @Test
  void settingCopiesAsideAmidOtherFaultsLosesNothing() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithCopiesAside);
  }

  @Test
  @Tag("S12")
  void noVerdictOnASplitLosesAnything() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithYields);
  }
}
