package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A resync that was interrupted sends only what the other copy still lacks. */
@Tag("S12")
class InterruptedResyncTest {
  private static final int SENT_BEFORE = 40;

  @ParameterizedTest
  @ValueSource(strings = {"link", "secondary", "primary"})
  void aNewCopyContinuesAfterTheLossOf(String lost) {
    ManyGrainsFixture copies = halfCopied(SafetyRule.Book.ALL);
    if (!lost.equals("link")) {
      SimulatedServer server = lost.equals("primary") ? copies.a : copies.b;
      server.kill();
      server.start();
    }
    copies.mostToB = Integer.MAX_VALUE;
    copies.awaitAllInSync();

    assertThat(copies.difference()).isEmpty();
    assertThat(copies.sentToB).isEqualTo(ManyGrainsFixture.GRAINS);
  }

  @Test
  void ofARunOnlyTheGrainThatDiffersIsSentAgain() {
    ManyGrainsFixture copies = halfCopied(SafetyRule.Book.ALL);
    copies.b.kill();
    copies.pass(15);
    copies.fill(0, 1, 2);

    copies.mostToB = Integer.MAX_VALUE;
    copies.b.start();
    copies.awaitAllInSync();

    assertThat(copies.sentToB).isEqualTo(ManyGrainsFixture.GRAINS + 1);
  }

  /** For {@link SafetyRuleTest}. */
  static Optional<String> aCopiedGrainChangesBeforeTheResyncProceeds(SafetyRule.Book rules) {
    ManyGrainsFixture copies = halfCopied(rules);
    copies.b.kill();
    copies.pass(15);
    copies.fill(0, 1, 2);
    copies.mostToB = Integer.MAX_VALUE;
    copies.b.start();
    copies.awaitAllInSync();
    return copies.difference();
  }

  private static ManyGrainsFixture halfCopied(SafetyRule.Book rules) {
    ManyGrainsFixture copies = new ManyGrainsFixture(2, rules);
    copies.fill(0, ManyGrainsFixture.GRAINS, 1);
    copies.killB();
    copies.disk(copies.b).replace();
    copies.sentToB = 0;
    copies.mostToB = SENT_BEFORE;
    copies.b.start();
    copies.await(() -> copies.sentToB == SENT_BEFORE);
    copies.pass(1);
    return copies;
  }
}
