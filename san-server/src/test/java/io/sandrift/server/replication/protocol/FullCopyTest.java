package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.partition.PartitionState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full disk refuses the writes that need space, and nothing else. */
@Tag("S11")
class FullCopyTest {
  private final ManyGrainsFixture copies = new ManyGrainsFixture(2);
  private final SimulatedServer a = copies.a;
  private final SimulatedServer b = copies.b;

  @Test
  void aFullCopyReturnsAfterTheHostHasTrimmed() {
    overfillB();
    copies.fill(32, 48, 0);
    copies.awaitAllInSync();
    assertThat(copies.values(b)).isEqualTo(copies.values(a));
  }

  @Test
  void aCopyFreesWhatWasTrimmedInItsAbsenceBeforeItTakesData() {
    copies.disk(b).capacity = 16;
    copies.fill(32, 48, 1);
    copies.killB();
    copies.fill(32, 48, 0);
    copies.fill(0, 16, 2);
    copies.sentToB = 0;
    b.start();
    copies.awaitAllInSync();
    assertThat(copies.values(b)).isEqualTo(copies.values(a));
    assertThat(copies.sentToB)
        .as("grains sent, refused ones included")
        .isLessThanOrEqualTo(16 + ReplicaResync.MAX_IN_FLIGHT);
  }

  @Test
  void aFullCopyFreesGrainsOfUnitsThatWereTrimmedInPart() {
    copies.disk(b).capacity = 16;
    copies.fill(48, 64, 1);
    copies.killB();
    IntStream.range(24, 32).forEach(unit -> copies.fill(2 * unit, 2 * unit + 1, 0));
    copies.fill(0, 8, 2);
    b.start();
    copies.pass(10);
    assertThat(copies.entry().inSync()).contains(b.id);
  }

  @Test
  void aResyncWithoutSpaceStandsAndSaysWhy() {
    overfillB();
    copies.sentToB = 0;
    copies.fill(8, 24, 3);
    copies.pass(20);
    assertThat(copies.primary().withoutSpace()).containsExactly(b.id);
    assertThat(copies.sentToB).as("attempts in 20 s").isBetween(1, 13);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aWriteFindsNoSpaceRatherThanGoBelowMinInSync(int full) {
    copies.fill(0, 1, 1);
    copies.disk(copies.world.servers().get(full)).capacity = 1;
    PartitionState before = copies.entry();

    assertThat(copies.write(5, 2, 2)).isEqualTo(RequestOutcome.NO_SPACE);
    assertThat(copies.values(b)).isEqualTo(copies.values(a));
    assertThat(copies.write(0, 3, 2)).as("an overwrite").isEqualTo(RequestOutcome.DONE);
    assertThat(copies.write(0, 0, 2)).as("a trim").isEqualTo(RequestOutcome.DONE);
    assertThat(copies.write(5, 2, 2)).as("a write after it").isEqualTo(RequestOutcome.DONE);
    assertThat(copies.entry()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aCompareAndWriteFindsNoSpaceRatherThanGoBelowMinInSync(int full) {
    copies.fill(0, 1, 1);
    copies.disk(copies.world.servers().get(full)).capacity = 1;
    PartitionState before = copies.entry();

    assertThat(compareAndWrite(5, 1)).isEqualTo(RequestOutcome.NO_SPACE);
    assertThat(copies.values(b)).isEqualTo(copies.values(a));
    assertThat(compareAndWrite(0, 2)).as("an overwrite").isEqualTo(RequestOutcome.DONE);
    assertThat(copies.entry()).isEqualTo(before);
  }

  /** The simulated disk stores no zeros, so the data that are expected stand in for them. */
  private RequestOutcome compareAndWrite(int grain, int number) {
    PrimaryRole.Change change =
        new PrimaryRole.Change() {
          @Override
          public Content of(Content there) {
            return new SimulatedCopy.Values(new int[] {8});
          }

          @Override
          public Content expected() {
            return new SimulatedCopy.Values(new int[] {1});
          }

          @Override
          public int minInSync() {
            return 2;
          }
        };
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    long epoch = copies.entry().epoch();
    copies
        .primary()
        .change(
            epoch,
            epoch,
            SimulatedCopy.range(grain, 1),
            change,
            new RequestId("client", 1, number),
            outcome::complete);
    copies.pass(2);
    return outcome.getNow(null);
  }

  @Test
  void aWriteThatFitsNowhereCostsNoCopy() {
    copies.disk(a).capacity = 0;
    copies.disk(b).capacity = 0;
    assertThat(copies.write(0, 1, 1)).isEqualTo(RequestOutcome.NO_SPACE);
    assertThat(copies.entry().inSync()).hasSize(2);
  }

  @Test
  void aWriteThatTwoSecondariesRefuseCostsNoCopy() {
    ManyGrainsFixture three = new ManyGrainsFixture(3);
    three.world.servers().stream().skip(1).forEach(server -> three.disk(server).capacity = 0);
    PartitionState before = three.entry();

    assertThat(three.write(0, 1, 3)).isEqualTo(RequestOutcome.NO_SPACE);
    assertThat(three.entry()).isEqualTo(before);
  }

  @Test
  void aRefusalWaitsUntilAMemberThatIsLostDuringTheRollBackIsRemoved() {
    copies.disk(a).capacity = 0;
    a.isCutFromZooKeeper = true;
    PrimaryRole primary = copies.primary();
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    Content data = new SimulatedCopy.Values(new int[] {1});
    primary.write(copies.entry().epoch(), SimulatedCopy.range(0, 1), data, 2, outcome::complete);
    copies.await(() -> copies.disk(b).value(0) == 1);
    copies.await(() -> copies.disk(b).value(0) == 0);

    primary.lost(primary.membership().member(b.id));
    copies.pass(1);
    assertThat(outcome).isNotDone();

    a.isCutFromZooKeeper = false;
    copies.await(outcome::isDone);
    assertThat(outcome).isCompletedWithValue(RequestOutcome.NO_SPACE);
  }

  private void overfillB() {
    copies.disk(b).capacity = 16;
    copies.fill(32, 48, 1);
    copies.fill(0, 8, 2);
    copies.pass(10);
    assertThat(copies.entry().inSync()).containsExactly(a.id);
  }

  /** For {@link SafetyRuleTest}. */
  static Optional<String> aWriteIsRefusedByAFullPrimary(SafetyRule.Book rules) {
    ManyGrainsFixture copies = new ManyGrainsFixture(2, rules);
    copies.disk(copies.a).capacity = 0;
    copies.write(0, 1, 2);
    return copies.difference();
  }

  /** For {@link SafetyRuleTest}. */
  static Optional<String> aWriteComesWhileAResyncStands(SafetyRule.Book rules) {
    ManyGrainsFixture copies = new ManyGrainsFixture(2, rules);
    copies.disk(copies.b).capacity = 0;
    copies.fill(0, 1, 1);
    copies.pass(10);
    copies.fill(9, 10, 2);
    copies.disk(copies.b).capacity = ManyGrainsFixture.GRAINS;
    copies.awaitAllInSync();
    return copies.difference();
  }

  /** For {@link SafetyRuleTest}. */
  static Optional<String> aRefusedWriteIsInThePrimarysLog(SafetyRule.Book rules) {
    ManyGrainsFixture copies = new ManyGrainsFixture(2, rules);
    copies.world.logsAllWrites = true;
    copies.disk(copies.b).capacity = 0;
    copies.write(0, 1, 2);
    copies.a.cutPower();
    return copies.difference();
  }
}
