package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No replica is dropped or overwritten while it may have the only good copy of a block. */
@Tag("S12")
class ReplicaRemovalCheckTest {
  private static final int BAD = 5;

  private final ManyGrainsFixture copies = new ManyGrainsFixture(3);
  private final SimulatedServer a = copies.a;
  private final SimulatedServer b = copies.b;
  private final SimulatedServer c = copies.world.servers().get(2);

  @BeforeEach
  void fillTwoCopies() {
    copies.order(a, b);
    copies.fill(0, 8, 1);
  }

  @Test
  void aRebuildTakesUnnoticedDamageFromTheCopyThatIsAside() {
    setAside(b);
    rot(a);

    copies.order(a, c, b);

    assertThat(copies.entry().inSync()).containsExactly(a.id, c.id);
    assertGood(a, c);
  }

  @Test
  void aCopyThatHasMissedAWriteRepairsNothing() {
    setAside(b);
    copies.fill(BAD, BAD + 1, 2);
    rot(a);

    assertThat(repair()).isEqualTo(RequestOutcome.FAILED);
    assertThat(copies.disk(a).rotten.get(BAD)).isTrue();
  }

  @Test
  void aCopyThatHasMissedAWriteOfAnEarlierTermRepairsNothing() {
    setAside(b);
    copies.fill(BAD, BAD + 1, 2);
    a.kill();
    a.start();
    copies.pass(5);
    rot(a);

    assertThat(repair()).isEqualTo(RequestOutcome.FAILED);
  }

  @Test
  void aCopyThatMayHaveLostTheLastWriteRepairsNothing() {
    copies.fill(BAD, BAD + 1, 2);
    setAside(b);
    b.cutPower();
    b.start();
    copies.pass(2);
    rot(a);

    assertThat(repair()).isEqualTo(RequestOutcome.FAILED);
  }

  @Test
  void aReturningCopyIsNotOverwrittenWithDamage() {
    copies.fill(BAD, BAD + 1, 1);
    setAside(b);
    rot(a);

    copies.world.aside = null;
    copies.awaitAllInSync();

    assertGood(a, b);
  }

  @Test
  void aReturningCopyIsNotOverwrittenWhileItCannotBeRead() {
    copies.fill(BAD, BAD + 1, 1);
    setAside(b);
    rot(a);
    copies.disk(b).failsReads = true;
    copies.world.aside = null;
    copies.pass(10);

    copies.disk(b).failsReads = false;
    copies.awaitAllInSync();

    assertGood(a, b);
  }

  @Test
  void aCopyThatReturnsSoonAfterItHasHungRepairsTheDamage() {
    copies.fill(BAD, BAD + 1, 1);
    setAside(b);
    rot(a);
    copies.disk(b).isStuck = true;
    repair();

    copies.disk(b).unstick();
    copies.world.aside = null;
    copies.pass(3);

    assertGood(a, b);
  }

  @Test
  void aSurplusCopyRepairsUnnoticedDamageBeforeItGoes() {
    copies.order(a, b, c);
    copies.pass(10);
    rot(a, c);

    copies.order(a, c);

    assertThat(copies.entry().replicas()).containsExactly(a.id, c.id);
    assertGood(a, c);
  }

  @Test
  void aBlockThatIsBadInAllCopiesHoldsNothingUp() {
    rot(a, b);

    copies.order(a, c, b);
    copies.order(a, c);

    assertThat(copies.entry().replicas()).containsExactly(a.id, c.id);
  }

  @Test
  void anAbsentCopyIsDroppedIfNothingIsDamaged() {
    copies.killB();

    copies.order(a, c, b);
    copies.order(a, c);

    assertThat(copies.entry().replicas()).containsExactly(a.id, c.id);
  }

  @Test
  void anAbsentCopyIsKeptAcrossARestartUntilItHasRepairedTheDamage() {
    copies.world.servers().forEach(server -> copies.disk(server).isRotSmall = true);
    rebuildDamageWithoutB();
    assertThat(copies.primary().awaitedForRepair()).containsExactly(b.id);
    a.kill();
    copies.pass(5);
    a.start();
    copies.pass(5);
    copies.order(a, c);
    assertThat(copies.entry().replicas()).contains(b.id);

    copies.world.aside = b.id;
    b.start();
    copies.order(a, c);

    assertThat(copies.entry().replicas()).containsExactly(a.id, c.id);
    assertGood(a, c);
  }

  @Test
  void aMembersMarksLetARebuiltPrimaryRepairFromTheAbsentCopy() {
    rebuildDamageWithoutB();
    copies.primary().handOver(c.id);
    copies.pass(2);

    b.start();
    copies.awaitAllInSync();

    assertGood(a, b, c);
  }

  @Test
  void anAbsentCopyGoesOnceTheBlockIsWrittenAnew() {
    rebuildDamageWithoutB();

    copies.fill(BAD, BAD + 1, 2);
    copies.order(a, c);

    assertThat(copies.entry().replicas()).containsExactly(a.id, c.id);
    assertThat(copies.primary().awaitedForRepair()).isEmpty();
  }

  @Test
  void theCopyOfARemovedServerIsNotAwaited() {
    rebuildDamageWithoutB();

    copies.world.left = b.id;
    copies.order(a, c);

    assertThat(copies.entry().replicas()).containsExactly(a.id, c.id);
  }

  @Test
  void aHungCopyHoldsNoRangeForEver() {
    setAside(b);
    copies.disk(b).isStuck = true;
    rot(a);

    assertThat(repair()).isEqualTo(RequestOutcome.FAILED);
  }

  @Test
  void aPrimaryThatCannotBeReadDropsNothing() {
    copies.order(a, b, c);
    copies.pass(10);
    copies.disk(a).failsReads = true;

    copies.order(a, c);

    assertThat(copies.entry().replicas()).contains(b.id);
    assertThat(copies.primary().awaitedForRepair()).containsExactly(a.id);
  }

  @Test
  void aCopyThatDiffersFromThePrimarysIsKept() {
    copies.disk(a).falsify(BAD, 9);

    copies.order(a, c, b);
    copies.order(a, c);

    assertThat(copies.entry().replicas()).contains(b.id);
    assertThat(copies.primary().keepsDifferingCopy()).isTrue();
  }

  @Test
  void aCopyThatDiffersIsKeptWhileItsServerIsDown() {
    copies.disk(a).falsify(BAD, 9);
    copies.order(a, c, b);
    copies.order(a, c);

    copies.killB();
    copies.order(a, c);

    assertThat(copies.entry().replicas()).contains(b.id);
  }

  @Test
  void aCopyThatDifferedIsDroppedOnceTheBlockIsWrittenAgain() {
    copies.disk(a).falsify(BAD, 9);
    copies.order(a, c, b);
    copies.order(a, c);

    copies.fill(BAD, BAD + 1, 2);
    copies.order(a, c);

    assertThat(copies.entry().replicas()).containsExactly(a.id, c.id);
  }

  private void rebuildDamageWithoutB() {
    copies.pass(10); // clears the marks

    copies.killB();
    rot(a);
    copies.order(a, c, b);
    copies.order(a, c);
    assertThat(copies.entry().inSync()).containsExactly(a.id, c.id);
    assertThat(copies.entry().replicas()).contains(b.id);
  }

  private void setAside(SimulatedServer server) {
    copies.world.aside = server.id;
    copies.await(() -> !copies.entry().inSync().contains(server.id));
    copies.pass(1);
  }

  private RequestOutcome repair() {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    copies.primary().repair(SimulatedCopy.range(BAD, 1), 0, outcome::complete);
    copies.await(outcome::isDone);
    return outcome.join();
  }

  private void rot(SimulatedServer... servers) {
    List.of(servers).forEach(server -> copies.disk(server).rotten.set(BAD));
  }

  private void assertGood(SimulatedServer... servers) {
    for (SimulatedServer server : servers) {
      assertThat(copies.disk(server).rotten.isEmpty()).as("%s is undamaged", server.id).isTrue();
      assertThat(copies.disk(server).value(BAD)).isOne();
    }
  }
}
