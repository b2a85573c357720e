package io.sandrift.server.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DiskSpaceTest {

  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;
  private static final long RESERVE = 256 * MIB;

  /** As of {@link System#nanoTime}, which may be anything. */
  private static final long BEGIN = Long.MAX_VALUE - 100;

  /** A disk that only says how much is free, or fails to. */
  private static final class Gauge implements FileLayer {
    private long usable;
    private int looks;
    private boolean fails;
    private Runnable meanwhile = () -> {};

    @Override
    public ExtentFile open(Path path) {
      throw new IllegalStateException("nobody opens files here");
    }

    @Override
    public long length(Path path) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
      looks++;
      meanwhile.run();
      if (fails) {
        throw new IOException("gone");
      }
      return usable;
    }
  }

  private final Gauge disk = new Gauge();

  private DiskSpace space(long usable) {
    disk.usable = usable;
    return new DiskSpace(disk, Path.of("data"), RESERVE, BEGIN);
  }

  private static long millis(long count) {
    return BEGIN + TimeUnit.MILLISECONDS.toNanos(count);
  }

  @Test
  void thereIsRoomUpToTheReserve() {
    assertThat(space(RESERVE + 1).hasFreeSpace(BEGIN)).isTrue();
    assertThat(space(RESERVE).hasFreeSpace(BEGIN)).isFalse();
  }

  @Test
  void halfOfTheReserveIsSaidToBeThereUntilItIsUsed() {
    assertThat(space(RESERVE / 2 + 1).hasHalfTheReserve(BEGIN)).isTrue();
    assertThat(space(RESERVE / 2).hasHalfTheReserve(BEGIN)).isFalse();
  }

  @Test
  void aDiskWithMuchRoomIsLookedAtOnceASecond() {
    DiskSpace space = space(100 * GIB);
    for (int i = 0; i < 1000; i++) {
      space.hasFreeSpace(millis(i));
    }
    assertThat(disk.looks).isEqualTo(1);
    disk.usable = 0;
    assertThat(space.hasFreeSpace(millis(999))).isTrue();
    assertThat(space.hasFreeSpace(millis(1000))).isFalse();
  }

  /** A writer that is as fast as any is found out before it has used the reserve. */
  @Test
  void noWriterIsFastEnoughToUseUpTheReserve() {
    DiskSpace space = space(10 * GIB);
    long perMilli = 7 * GIB / 1000;
    long now = 0;
    while (space.hasFreeSpace(millis(now))) {
      disk.usable -= perMilli;
      now++;
    }
    assertThat(disk.usable).isBetween(RESERVE * 3 / 4, RESERVE);
    assertThat(disk.looks).as("looks in %d ms", now).isLessThan(50);
  }

  @Test
  void otherThreadsUseTheLastResultDuringACheck() {
    DiskSpace space = space(GIB);
    disk.usable = 0;
    disk.meanwhile = () -> assertThat(space.hasFreeSpace(millis(1000))).isTrue();
    assertThat(space.hasFreeSpace(millis(1000))).isFalse();
    assertThat(disk.looks).isEqualTo(2);
  }

  @Test
  void roomThatIsMadeIsSeenSoon() {
    DiskSpace space = space(0);
    disk.usable = GIB;
    assertThat(space.hasFreeSpace(millis(4))).isFalse();
    assertThat(space.hasFreeSpace(millis(5))).isTrue();
  }

  /** It may go up and down around the reserve many times a second. */
  @Test
  void fullDiskAndItsRecoveryAreEachReportedOnce() {
    Logger log = (Logger) LoggerFactory.getLogger(DiskSpace.class);
    ListAppender<ILoggingEvent> said = new ListAppender<>();
    said.start();
    log.addAppender(said);
    log.setLevel(Level.INFO);
    try {
      DiskSpace space = space(RESERVE + 1);
      assertThat(said.list).isEmpty();
      for (int i = 1; i <= 10; i++) {
        disk.usable = RESERVE + (i % 2) * RESERVE / 8;
        space.hasFreeSpace(millis(1000L * i));
      }
      assertThat(said.list).hasSize(1);
      assertThat(said.list.get(0).getFormattedMessage()).contains("full", "256 MiB");
      disk.usable = 2 * RESERVE;
      space.hasFreeSpace(millis(20_000));
      space.hasFreeSpace(millis(30_000));
      assertThat(said.list).hasSize(2);
      assertThat(said.list.get(1).getFormattedMessage()).contains("free space again: 256 MiB");
    } finally {
      log.detachAppender(said);
      log.setLevel(null);
    }
  }

  @Test
  void aDiskThatDoesNotTellIsTakenForFull() {
    disk.fails = true;
    assertThat(space(GIB).hasFreeSpace(BEGIN)).isFalse();
    disk.fails = false;
    assertThat(space(GIB).hasFreeSpace(BEGIN)).isTrue();
  }
}
