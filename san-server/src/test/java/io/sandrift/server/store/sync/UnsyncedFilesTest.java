package io.sandrift.server.store.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.slot.SlotPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class UnsyncedFilesTest {

  private final UnsyncedFiles marks = new UnsyncedFiles(new LongAdder());

  @Test
  void writesAreDurableOnceAFlushHasTakenTheirMarksAndEnded() {
    assertThat(marks.isDurable()).isTrue();
    marks.markFile(3, 0);
    assertThat(marks.isDurable()).isFalse();
    marks.flushBegan();
    assertThat(marks.takeFiles().files().stream()).containsExactly(3);
    assertThat(marks.isDurable()).as("while it is synced").isFalse();
    marks.flushEnded();
    assertThat(marks.isDurable()).isTrue();
    assertThat(marks.takeFiles().files().stream()).isEmpty();
  }

  @Test
  void aChangedMapIsNotDurableEither() {
    marks.markMap();
    assertThat(marks.isDurable()).isFalse();
    assertThat(marks.takeMap()).isTrue();
    assertThat(marks.takeMap()).isFalse();
    assertThat(marks.isDurable()).isTrue();
  }

  @Test
  void eachMarkedFileIsSyncedOnce() {
    marks.markFile(5, 0);
    marks.markFile(0, 0);
    marks.markFile(5, 0);
    marks.markFile(SlotPool.MAX_FILES - 1, 0);
    assertThat(marks.takeFiles().files().stream()).containsExactly(0, 5, SlotPool.MAX_FILES - 1);
  }

  @Test
  void dirtyBytesAreCountedSinceTheLastFlush() {
    marks.count(512);
    marks.count(4096);
    assertThat(marks.bytesOfStore()).isEqualTo(4608);
    marks.takeFiles();
    assertThat(marks.bytesOfStore()).isZero();
  }

  /** A flush that finds no space for the index marks the map again. */
  @Test
  void aMarkThatIsPutBackIsNeverOverlooked() throws Exception {
    marks.markMap();
    AtomicBoolean isOver = new AtomicBoolean();
    Thread failing =
        new Thread(
            () -> {
              while (!isOver.get()) {
                marks.flushBegan();
                marks.takeMap();
                linger();
                marks.markMap();
                marks.flushEnded();
                linger();
              }
            });
    failing.start();
    int overlooked = 0;
    for (int i = 0; i < 3_000_000; i++) {
      overlooked += marks.isDurable() ? 1 : 0;
    }
    isOver.set(true);
    failing.join();
    assertThat(overlooked).isZero();
  }

  @Test
  void aWriteToTheNextNewFileIsOwedToTheDisk() {
    UnsyncedFiles growing = new UnsyncedFiles(new LongAdder());
    for (int file = 0; file < 3; file++) {
      growing.markFile(file, 0);

      assertThat(growing.takeFiles().files().stream()).containsExactly(file);
    }
  }

  /** For about as long as it takes to look at the marks. */
  private static void linger() {
    for (int i = 0; i < 20; i++) {
      Thread.onSpinWait();
    }
  }
}
