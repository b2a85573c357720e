package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A resync spends nothing on units that neither replica has. */
@Tag("S12")
class ThinResyncTest {

  @Test
  void afterAPowerCutOnlyUnitsWithDataCostMessages() {
    ManyGrainsFixture copies = new ManyGrainsFixture(2);
    copies.fill(0, ManyGrainsFixture.GRAINS, 0);
    copies.fill(10, 11, 1);
    copies.world.servers().forEach(SimulatedServer::cutPower);
    List<Message> asked = new ArrayList<>();
    copies.world.swallows =
        (to, message) -> {
          if (message instanceof Message.Write || message instanceof Message.AskHistoryDigest) {
            asked.add(message);
          }
          return false;
        };
    for (SimulatedServer server : copies.world.servers()) {
      copies.disk(server).mark(SimulatedCopy.range(0, ManyGrainsFixture.GRAINS));
      copies.disk(server).falsify(10, server == copies.a ? 1 : 2);
      server.start();
    }
    copies.pass(10);
    copies.awaitAllInSync();

    assertThat(copies.difference()).isEmpty();
    assertThat(asked).as("a digest of the unit, and a copy of one grain").hasSize(2);
  }

  @Test
  void marksAreClearedEarlyWhenTheDiskHasGotMany() {
    ManyGrainsFixture copies = new ManyGrainsFixture(2);
    copies.fill(0, 1, 1);
    copies.await(() -> copies.disk(copies.b).marks().isEmpty());
    copies.fill(0, 1, 2);
    long before = copies.world.now();
    copies.await(() -> copies.disk(copies.b).marks().isEmpty());
    long usual = copies.world.now() - before;

    copies.disk(copies.a).markedOnDisk += ResyncMarkClearer.MAX_GRAINS;
    copies.fill(0, 1, 3);
    before = copies.world.now();
    copies.await(() -> copies.disk(copies.b).marks().isEmpty());

    assertThat(copies.world.now() - before).isLessThan(usual / 2);
  }

  /** For {@link SafetyRuleTest}. */
  static Optional<String> aUnitIsFreedWhileACopyIsAway(SafetyRule.Book rules) {
    ManyGrainsFixture copies = freedWithoutB(2, rules);
    copies.b.start();
    copies.awaitAllInSync();
    return copies.difference();
  }

  /** For {@link SafetyRuleTest}. */
  static Optional<String> aNewCopyLeadsWhenAThirdReturns(SafetyRule.Book rules) {
    return afterTheLossOfBoth(freedWithoutB(3, rules), 0);
  }

  @Test
  void aNewCopyMarksAGrainThatItHappenedToHave() {
    ManyGrainsFixture copies = freedWithoutB(3, SafetyRule.Book.ALL);
    copies.fill(0, 2, 7);

    assertThat(afterTheLossOfBoth(copies, 7)).isEmpty();
  }

  /** The third copy resyncs as a new one with a leftover, and is alone when the second returns. */
  private static Optional<String> afterTheLossOfBoth(ManyGrainsFixture copies, int leftover) {
    SimulatedServer c = copies.world.servers().get(2);
    c.kill();
    copies.await(() -> copies.entry().inSync().size() == 1);
    copies.disk(c).replace();
    copies.disk(c).falsify(0, leftover);
    c.start();
    copies.await(() -> copies.entry().inSync().size() == 2);
    copies.pass(1);
    copies.a.kill();
    copies.await(() -> copies.entry().inSync().equals(List.of(c.id)));
    copies.b.start();
    copies.await(() -> copies.entry().inSync().size() == 2);
    return copies.difference();
  }

  private static ManyGrainsFixture freedWithoutB(int servers, SafetyRule.Book rules) {
    ManyGrainsFixture copies = new ManyGrainsFixture(servers, rules);
    copies.fill(0, 2, 1);
    copies.primary().clearMarks();
    copies.await(() -> copies.disk(copies.b).marks().isEmpty());
    copies.pass(1);
    copies.killB();
    copies.fill(0, 2, 0);
    return copies;
  }
}
