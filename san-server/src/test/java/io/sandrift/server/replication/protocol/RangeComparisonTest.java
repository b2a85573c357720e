package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class RangeComparisonTest {
  private static final Answer EQUAL = new Answer.Compared(List.of());

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theAdministratorCanKeepThePrimarysData(int asker) {
    ManyGrainsFixture copies = filled(2);
    PartitionState before = copies.entry();
    copies.disk(copies.b).falsify(3, 9);
    copies.disk(copies.b).falsify(40, 9);

    assertThat(copies.compare(copies.world.servers().get(asker), true))
        .isEqualTo(
            new Answer.Compared(
                List.of(
                    new Difference(copies.b.id, SimulatedCopy.range(3, 1)),
                    new Difference(copies.b.id, SimulatedCopy.range(40, 1)))));
    assertThat(copies.values(copies.b)).isEqualTo(copies.values(copies.a)).doesNotContain(9);
    assertThat(copies.entry()).isEqualTo(before);
  }

  @Test
  void thePrimaryFindsADifferenceThatTheChecksumsHide() {
    ManyGrainsFixture copies = filled(2);
    copies.world.servers().forEach(server -> copies.disk(server).hasEqualChecksums = true);
    copies.disk(copies.b).falsify(3, 9);

    assertThat(copies.compare(copies.a))
        .isEqualTo(
            new Answer.Compared(List.of(new Difference(copies.b.id, SimulatedCopy.range(3, 1)))));
  }

  @Test
  void twoCopiesThatDifferBothStayEvenThroughAResync() {
    ManyGrainsFixture copies = filled(2);
    copies.disk(copies.a).falsify(3, 9);

    assertThat(copies.compare(copies.a)).isNotEqualTo(EQUAL);
    copies.killB();
    copies.b.start();
    copies.awaitAllInSync();

    assertThat(copies.disk(copies.b).value(3)).isOne();
  }

  @Test
  void aCopyThatWasBuiltFromAWrongPrimaryDoesNotOutvoteTheRightOne() {
    ManyGrainsFixture copies = new ManyGrainsFixture(3);
    SimulatedServer c = copies.world.servers().get(2);
    copies.order(copies.a, copies.b);
    copies.fill(0, 8, 1);
    copies.disk(copies.a).falsify(3, 9);
    copies.order(copies.a, copies.b, c);
    copies.awaitAllInSync();
    assertThat(copies.disk(c).value(3)).isEqualTo(9);

    Answer answer = copies.compare(copies.a);
    copies.pass(10);

    assertThat(copies.disk(copies.b).value(3)).isOne();
    assertThat(answer).isEqualTo(differenceAt(copies.b));
  }

  @Test
  void twoSecondariesThatAgreeDoNotOverwriteThePrimary() {
    ManyGrainsFixture copies = filled(3);
    SimulatedServer c = copies.world.servers().get(2);
    copies.disk(copies.b).falsify(3, 9);
    copies.disk(c).falsify(3, 9);

    Answer answer = copies.compare(copies.b);
    copies.pass(10);

    assertThat(copies.disk(copies.a).value(3)).isOne();
    assertThat(answer).isEqualTo(differenceAt(copies.a));
  }

  @Test
  void keepingThePrimarysDataSparesTwoSecondariesThatAgree() {
    ManyGrainsFixture copies = filled(3);
    copies.disk(copies.a).falsify(3, 9);

    copies.compare(copies.a, true);
    copies.pass(10);

    assertThat(copies.disk(copies.b).value(3)).isOne();
  }

  @Test
  void rotAtThePrimaryIsNotCopiedOverGoodData() {
    ManyGrainsFixture copies = filled(2);
    copies.disk(copies.a).falsify(3, 9);
    copies.disk(copies.a).rotten.set(3);

    assertThat(copies.compare(copies.a)).isEqualTo(EQUAL);
    assertThat(copies.disk(copies.b).value(3)).isOne();
  }

  @Test
  void aCopyThatCannotBeReadIsNotSaidToBeEqual() {
    ManyGrainsFixture copies = filled(2);
    copies.disk(copies.b).failsReads = true;

    assertThat(copies.compare(copies.a)).isEqualTo(Answer.Plain.REFUSED);
  }

  @Test
  void aRepairThatFindsNoSpaceIsLeftToTheNextResync() {
    ManyGrainsFixture copies = filled(2);
    copies.disk(copies.b).falsify(3, 9);
    copies.disk(copies.b).isFull = true;

    copies.compare(copies.a, true);
    copies.await(() -> copies.entry().inSync().size() == 1);
    copies.disk(copies.b).isFull = false;
    copies.awaitAllInSync();

    assertThat(copies.difference()).isEmpty();
  }

  private static Answer differenceAt(SimulatedServer server) {
    return new Answer.Compared(List.of(new Difference(server.id, SimulatedCopy.range(3, 1))));
  }

  /** With all marks cleared. */
  private static ManyGrainsFixture filled(int servers) {
    ManyGrainsFixture copies = new ManyGrainsFixture(servers);
    copies.fill(0, 8, 1);
    copies.pass(10);
    return copies;
  }
}
