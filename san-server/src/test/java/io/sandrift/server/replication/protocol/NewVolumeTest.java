package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.partition.PartitionState;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The start of a blank partition. {@link SafetyRuleTest} plays the static scenes. */
@Tag("S12")
class NewVolumeTest {

  private final OnePartitionFixture scene = OnePartitionFixture.ofNewVolume(SafetyRule.Book.ALL);

  @Test
  void thePrimaryLeadsWithAllMembersAfterOneChangeAndNoPromise() {
    startBoth(scene);

    scene.awaitLead(scene.a);

    assertThat(scene.entry().inSync()).containsExactly(scene.a.id, scene.b.id);
    assertThat(scene.entry().epoch()).isEqualTo(2);
    assertThat(scene.world.now()).isLessThan(Leases.PROMISE_DURATION / 2);
  }

  @Test
  void aSlowMemberIsWaitedFor() {
    startBoth(scene);
    scene.disk(scene.b).isStuck = true;
    scene.b.pause();
    scene.pass(3000);
    scene.b.resume();
    scene.disk(scene.b).unstick();

    scene.await(() -> !scene.entry().isBlank());

    assertThat(scene.entry().inSync()).hasSize(2);
  }

  @Test
  void aMemberThatHasWaitedLongLeavesTheFirstPrimaryTimeForItsLinks() {
    scene.world.ignoresChangesOf = scene.b;
    scene.world.swallows = (to, message) -> message instanceof Message.Open;
    scene.b.start();
    scene.pass(3000);
    scene.a.start();
    scene.pass(10);
    scene.await(() -> !scene.entry().isBlank());
    scene.world.ignoresChangesOf = null;

    scene.tellEntry(scene.b);
    scene.pass(500);

    assertThat(scene.entry().inSync()).containsExactly(scene.a.id, scene.b.id);
  }

  @Test
  @Tag("D7")
  void aMemberIsWaitedForAsLongAsItSaysThatTheVolumeIsQueued() {
    scene.world.ignoresChangesOf = scene.b;
    scene.b.queuedUntil = 3 * Takeover.FIRST_SETTLE_TIMEOUT;
    startBoth(scene);
    scene.pass(2 * Takeover.FIRST_SETTLE_TIMEOUT / SimulatedWorld.MILLI);
    scene.await(() -> !scene.entry().isBlank());

    assertThat(scene.entry().inSync()).hasSize(2);
  }

  @Test
  @Tag("D7")
  void aLaggingMemberIsWaitedForWhileItRecordsItsCopy() {
    scene.b.stretch = 2;
    scene.disk(scene.b).holdsNextAccess = true;
    startBoth(scene);
    scene.pass(4 * Takeover.FIRST_SETTLE_TIMEOUT / SimulatedWorld.MILLI);
    scene.disk(scene.b).unstick();
    scene.await(() -> !scene.entry().isBlank());

    assertThat(scene.entry().inSync()).hasSize(2);
  }

  @Test
  @Tag("D7")
  void aResumedPrimaryKeepsAMemberWhoseVolumeIsQueued() {
    startBoth(scene);
    scene.awaitAllInSync();
    long epoch = scene.entry().epoch();
    scene.world.ignoresChangesOf = scene.b;
    scene.b.queuedUntil = scene.world.now() + 8 * SimulatedWorld.SECOND;

    scene.replica(scene.a).pause();
    scene.replica(scene.a).resume();
    scene.pass(12_000);

    assertThat(scene.entry().inSync()).hasSize(2);
    assertThat(scene.entry().epoch()).isEqualTo(epoch + 1);
  }

  @Test
  @Tag("D7")
  void aSharedPauseBeforeTheFirstLinkDropsNobody() {
    startBoth(scene);
    scene.await(() -> !scene.entry().isBlank());
    scene.a.pause();
    scene.tellEntry(scene.b);
    scene.pass(50);
    scene.b.pause();
    scene.pass(3500);

    scene.b.resume();
    scene.pass(300);
    scene.a.resume();
    scene.pass(3000);

    assertThat(scene.entry().epoch()).isEqualTo(2);
  }

  @Test
  void aHungMemberIsLeftOutAndResyncsLater() {
    startBoth(scene);
    scene.b.pause();

    scene.awaitLead(scene.a);
    scene.write(scene.a);
    assertThat(scene.entry().inSync()).containsExactly(scene.a.id);
    scene.b.resume();
    scene.awaitAllInSync();

    assertThat(scene.disk(scene.b).value(0)).isEqualTo(1);
  }

  @Test
  void theSecondaryLeadsIfThePrimaryNeverStarts() {
    scene.b.start();

    scene.awaitLead(scene.b);

    assertThat(scene.entry().inSync()).containsExactly(scene.b.id);
  }

  @Test
  void aPowerCutBeforeTheFirstUseCountsNoLoss() {
    scene.a.start();
    scene.pass(100);
    scene.cutPower(scene.a);

    startBoth(scene);
    scene.awaitLead(scene.a);

    assertThat(scene.entry().losses()).isZero();
  }

  @Test
  void anOldDiskLeavesABlankEntryBlank() {
    PartitionState after = RestoreDetection.RULES.withoutOldCopy(scene.entry(), scene.a.id);

    assertThat(after).isEqualTo(scene.entry().without(Set.of(scene.a.id)).blank());
  }

  @Test
  void aSecondaryThatSavedOnlyTheBlankEntryKeepsItsDataInARecoveryWithoutThePrimary() {
    PartitionState saved = scene.entry();
    startBoth(scene);
    scene.awaitLead(scene.a);
    scene.write(scene.a);
    scene.a.kill();
    scene.b.kill();

    scene.replaceEntry(RestoreDetection.RULES.recovered(saved, Set.of(scene.b.id)));
    scene.b.start();
    scene.awaitLead(scene.b);

    assertThat(scene.disk(scene.b).value(0)).isEqualTo(1);
  }

  static void aMemberGetsANewDiskAfterTheFirstWrite(OnePartitionFixture scene) {
    startBoth(scene);
    scene.awaitLead(scene.a);
    scene.pass(100);
    scene.write(scene.a);
    scene.a.kill();
    scene.disk(scene.a).replace();
    scene.a.start();
    scene.requireLead(scene.b);
  }

  static void thePrimaryDiesAfterTheFirstWrite(OnePartitionFixture scene) {
    startBoth(scene);
    scene.awaitLead(scene.a);
    scene.write(scene.a);
    scene.a.kill();
    scene.requireLead(scene.b);
    scene.read(scene.b);
  }

  static void thePrimaryDiesAsItBeginsToLead(OnePartitionFixture scene) {
    startBoth(scene);
    scene.await(() -> !scene.entry().isBlank());
    scene.a.kill();
    scene.requireLead(scene.b);
  }

  static void thePowerFailsAsThePrimaryBeginsToLead(OnePartitionFixture scene) {
    startBoth(scene);
    scene.await(() -> !scene.entry().isBlank());
    scene.cutPower(scene.a);
    scene.cutPower(scene.b);
    startBoth(scene);
    scene.requireLead(scene.a);
  }

  static void aMemberHasLeftovers(OnePartitionFixture scene) {
    scene.disk(scene.b).falsify(0, 7);
    startBoth(scene);
    scene.awaitLead(scene.a);
    scene.awaitAllInSync();
    scene.a.kill();
    scene.awaitLead(scene.b);
    scene.read(scene.b);
  }

  static Optional<String> theCatalogIsRecoveredBeforeTheFirstUse(SafetyRule.Book rules) {
    return SafetyRuleTest.scene(
            OnePartitionFixture::ofNewVolume,
            scene -> {
              scene.replaceEntry(
                  new RestoreDetection(rules)
                      .recovered(scene.entry(), Set.of(scene.a.id, scene.b.id)));
              startBoth(scene);
              scene.requireLead(scene.a);
            })
        .violation(rules);
  }

  private static void startBoth(OnePartitionFixture scene) {
    scene.b.start();
    scene.a.start();
  }
}
