package io.sandrift.server.store.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class IoDispatcherTest {

  private static final int BLOCK = 4096;

  private final IoDispatcher gate = new IoDispatcher();

  @Test
  void theCacheIsTrustedAfterManyHitsAndUntilOneReadIsSlow() {
    for (int i = 0; i < IoDispatcher.HITS_UNTIL_TRUST; i++) {
      assertThat(gate.expectsMisses()).isTrue();
      gate.recordRead(2_000, BLOCK);
    }
    assertThat(gate.expectsMisses()).isFalse();

    gate.recordRead(200_000, BLOCK);

    assertThat(gate.expectsMisses()).isTrue();
  }

  @Test
  void missesKeepReadsAskingAndInline() {
    for (int i = 0; i < 2 * IoDispatcher.HITS_UNTIL_TRUST; i++) {
      gate.recordRead(2_000, BLOCK);
      gate.recordMiss(100_000);
    }

    assertThat(gate.expectsMisses()).isTrue();
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void readsThatWaitForADiskGoToThreadsOfTheirOwn() {
    read(8, 100);
    assertThat(gate.isInline()).isFalse();
  }

  @Test
  void writesThatWaitForEachOtherStayInline() {
    write(1000, 300);
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void writesThatWaitForADiskGoToThreadsOfTheirOwn() {
    write(8, 2_000);
    assertThat(gate.isInline()).isFalse();
  }

  @Test
  void readsThatAreQuickDoNotHideThatWritesWait() {
    for (int i = 0; i < 100; i++) {
      read(64, 5);
      write(1, 2_000);
      assertThat(gate.isInline()).as("after write %d", i).isEqualTo(i < 7);
    }
  }

  @Test
  void occasionalSlowCallChangesNothing() {
    for (int i = 0; i < 100; i++) {
      read(1, 10_000);
      read(63, 5);
    }
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void aLongReadMayTakeLonger() {
    for (int i = 0; i < 1000; i++) {
      gate.recordRead(TimeUnit.MICROSECONDS.toNanos(200), 256 * 1024);
    }
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void aLongWriteMayTakeLongerButNotAnyTime() {
    for (int i = 0; i < 1000; i++) {
      gate.recordWrite(TimeUnit.MICROSECONDS.toNanos(4_000), 4 << 20);
    }
    assertThat(gate.isInline()).isTrue();
    for (int i = 0; i < 8; i++) {
      gate.recordWrite(TimeUnit.MICROSECONDS.toNanos(6_000), 4 << 20);
    }
    assertThat(gate.isInline()).isFalse();
  }

  @Test
  void stoppedReadsDoNotKeepWritesInThePool() {
    read(8, 100);
    write(1023, 5);
    assertThat(gate.isInline()).isFalse();
    write(1, 5);
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void ioReturnsInlineWhenAlmostNoCallWaits() {
    write(8, 2_000);
    assertThat(gate.isInline()).isFalse();
    write(64, 5);
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void stoppedKindDoesNotKeepTheOtherInThePool() {
    write(8, 2_000);
    assertThat(gate.isInline()).isFalse();
    read(1024, 5);
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void ioStaysInThePoolWhileSomeCallsWait() {
    write(8, 2_000);
    for (int i = 0; i < 32; i++) {
      write(2, 2_000);
      write(62, 5);
    }
    assertThat(gate.isInline()).isFalse();
  }

  @Test
  void fewSlowCallsAmongManyStayInline() {
    for (int i = 0; i < 10; i++) {
      read(7, 100);
      read(57, 5);
      write(7, 2_000);
      write(57, 5);
      assertThat(gate.isInline()).as("round %d", i).isTrue();
    }
  }

  @Test
  void occasionalSlowCallDoesNotKeepIoInThePool() {
    write(8, 2_000);
    write(1, 2_000);
    write(63, 5);
    assertThat(gate.isInline()).isTrue();
  }

  @Test
  void aRareReadThatStillWaitsSaysThatReadsHaveNotStopped() {
    read(8, 100);
    for (int i = 0; i < 5; i++) {
      write(600, 5);
      read(1, 100);
    }
    assertThat(gate.isInline()).isFalse();
  }

  /** As long as a copy may take is not slow yet. */
  @Test
  void callAtTheThresholdIsNotSlow() {
    for (int i = 0; i < 64; i++) {
      gate.recordRead(40_000 + BLOCK, BLOCK);
      gate.recordWrite(1_000_000 + BLOCK, BLOCK);
    }
    assertThat(gate.isInline()).isTrue();
    for (int i = 0; i < 8; i++) {
      gate.recordRead(40_001 + BLOCK, BLOCK);
    }
    assertThat(gate.isInline()).isFalse();
  }

  private void read(int times, long micros) {
    for (int i = 0; i < times; i++) {
      gate.recordRead(TimeUnit.MICROSECONDS.toNanos(micros), BLOCK);
    }
  }

  private void write(int times, long micros) {
    for (int i = 0; i < times; i++) {
      gate.recordWrite(TimeUnit.MICROSECONDS.toNanos(micros), BLOCK);
    }
  }
}
