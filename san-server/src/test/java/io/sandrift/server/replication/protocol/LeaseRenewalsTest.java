package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads where clocks can't be relied on. */
@Tag("S12")
class LeaseRenewalsTest {

  private final OnePartitionFixture scene = OnePartitionFixture.withoutLeases(SafetyRule.Book.ALL);
  private final List<RequestOutcome> outcomes = new ArrayList<>();
  private final List<Message> sent = new ArrayList<>();

  @Test
  void oneMessageConfirmsAllReadsOfABatch() {
    awaitPeriodicRenewal();

    for (int i = 0; i < 32; i++) {
      confirm();
    }
    scene.pass(10);

    assertThat(outcomes).hasSize(32).containsOnly(RequestOutcome.DONE);
    assertThat(sent).hasSize(1);
  }

  @Test
  void thePeriodicRenewalReplacesOneThatIsLost() {
    awaitPeriodicRenewal();
    scene.world.swallows = (to, message) -> true;
    confirm();
    scene.pass(10);
    assertThat(outcomes).isEmpty();

    awaitPeriodicRenewal();

    assertThat(outcomes).containsExactly(RequestOutcome.DONE);
  }

  @Test
  void aReadWaitsUntilASecondaryThatHasLeftIsTakenOut() {
    awaitPeriodicRenewal();
    scene.a.isCutFromZooKeeper = true;
    scene.replica(scene.b).leave("is told to");

    confirm();
    scene.pass(100);
    assertThat(outcomes).isEmpty();

    scene.a.isCutFromZooKeeper = false;
    scene.await(() -> !outcomes.isEmpty());
    assertThat(scene.entry().inSync()).hasSize(1);
  }

  @Test
  void anOlderLinkThatIsLeftLaterDoesNotHideTheNewerOne() {
    Leases leases = new Leases(1, SafetyRule.Book.ALL);
    PartitionId partition = scene.replica(scene.a).partition();
    leases.left(scene.a.id, partition, new LinkId(5, 2));
    leases.left(scene.a.id, partition, new LinkId(5, 1));

    Answer.Granted granted = leases.answer(scene.a.id, new Message.AskLease(7, Map.of()), 0);

    assertThat(granted.left()).containsEntry(partition, new LinkId(5, 2));
  }

  @Test
  void readsDoNotKeepAPrimaryWhoseDiskHangsInTheLead() {
    scene.disk(scene.a).isStuck = true;

    for (int i = 0; i < 40 && scene.leading(scene.a) != null; i++) {
      confirm();
      scene.pass(100);
    }

    assertThat(scene.entry().primary()).isEqualTo(scene.b.id);
  }

  private void confirm() {
    scene.leading(scene.a).confirm(outcomes::add);
  }

  /**
   * Waits for a periodic renewal, so that the next is not due soon. Records the messages to the
   * secondary from then on.
   */
  private void awaitPeriodicRenewal() {
    scene.world.swallows =
        (to, message) -> {
          if (to == scene.b && message instanceof Message.AskLease) {
            sent.add(message);
          }
          return false;
        };
    scene.await(() -> !sent.isEmpty());
    scene.pass(10);
    sent.clear();
  }
}
