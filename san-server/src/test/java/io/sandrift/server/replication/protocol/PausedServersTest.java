package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.partition.PartitionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server blames others only for time in which it was running itself. */
@Tag("S12")
class PausedServersTest {

  @ParameterizedTest(name = "the primary resumes first: {0}")
  @ValueSource(booleans = {true, false})
  void aPauseThatAllServersShareDropsNoCopy(boolean isPrimaryFirst) {
    ManyGrainsFixture copies = new ManyGrainsFixture(2);
    copies.pass(5);
    PartitionState before = copies.entry();
    copies.a.pause();
    copies.b.pause();
    copies.pass(3);

    (isPrimaryFirst ? copies.a : copies.b).resume();
    long second = copies.world.now() + SimulatedWorld.SECOND * 4 / 10;
    copies.await(() -> copies.world.now() >= second);
    (isPrimaryFirst ? copies.b : copies.a).resume();
    copies.pass(5);

    assertThat(copies.entry()).isEqualTo(before);
  }

  @Test
  @Tag("D7")
  void aPrimaryThatResumesDuringATakeoverLetsItFinish() {
    ManyGrainsFixture copies = new ManyGrainsFixture(2);
    copies.pass(5);
    PartitionState before = copies.entry();
    copies.world.ignoresChangesOf = copies.b;

    copies.a.pause();
    copies.pass(3);
    copies.a.resume();
    copies.pass(1);

    assertThat(copies.entry()).isEqualTo(before);
  }

  @Test
  @Tag("D7")
  void aPrimaryThatKeepsPausingRemovesAMemberWhoseTakeoverNeverEnds() {
    ManyGrainsFixture copies = new ManyGrainsFixture(2);
    copies.pass(5);
    long epoch = copies.entry().epoch();
    copies.world.ignoresChangesOf = copies.b;

    for (int pause = 0; pause < 4; pause++) {
      copies.a.pause();
      copies.pass(2);
      copies.a.resume();
      copies.pass(1);
    }

    assertThat(copies.entry().epoch()).isGreaterThan(epoch);
  }

  @Test
  void aPrimaryThatDiesDuringAPauseOfItsSecondaryIsStillReplaced() {
    ManyGrainsFixture copies = new ManyGrainsFixture(2);
    copies.pass(5);
    copies.b.pause();
    copies.a.kill();
    copies.pass(3);

    copies.b.resume();
    copies.pass(3);

    assertThat(copies.entry().inSync()).containsExactly(copies.b.id);
  }
}
