package io.sandrift.server.drives;

import static io.sandrift.server.drives.DriveFile.PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What Linux does when a drive fails. These tests run on the simulated {@link Drive}, and {@link
 * RealDriveIT} repeats them on real file systems, so that the simulation can't behave better than
 * they do.
 */
@Tag("S12")
class DriveContractTest {

  static final int PAGES = 512;

  private static final int BAD = 300;
  private static final int OLD = 0;
  private static final int NEW = 1;

  @TempDir Path directory;
  private FaultyFile faulty;
  private ExtentFile file;

  /** A new file for each test. */
  FaultyFile newFile() throws Exception {
    return new SimulatedFile(directory);
  }

  /** Whether the page cache reads several pages as one. */
  boolean hasLargeFolios() {
    return true;
  }

  /** No two pages or versions have the same bytes. */
  static ByteBuffer bytesOf(int page, int version) {
    byte[] bytes = new byte[PAGE];
    new Random(2L * page + version).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  @BeforeEach
  void fill() throws Exception {
    faulty = newFile();
    file = faulty.layer().open(faulty.path());
    for (int page = 0; page < PAGES; page++) {
      file.write(bytesOf(page, OLD), (long) page * PAGE);
    }
    file.sync();
    dropCache();
  }

  @AfterEach
  void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }

  @Test
  void aBadSectorFailsCachedReadsOfItsNeighboursButNoReadFromTheDisk() throws IOException {
    faulty.makeUnreadable(BAD);

    long failing =
        IntStream.range(0, PAGES)
            .filter(page -> catchThrowable(() -> cached(page)) != null)
            .count();

    assertThat(failing).isGreaterThan(hasLargeFolios() ? 1 : 0);
    assertThat(onDisk(BAD + 1)).isEqualTo(bytesOf(BAD + 1, OLD));
    assertThatIOException().isThrownBy(() -> onDisk(BAD));
  }

  @Test
  void theCacheHidesABadSector() throws IOException {
    cached(BAD);

    faulty.makeUnreadable(BAD);

    assertThat(cached(BAD)).isEqualTo(bytesOf(BAD, OLD));
    assertThatIOException().isThrownBy(() -> onDisk(BAD));
  }

  @Test
  void aFailedSyncIsReportedOnceAndItsPageIsNotWrittenAgain() throws IOException {
    writeToUnwritablePage();
    assertThatIOException().isThrownBy(file::sync);
    faulty.repair();

    file.sync();

    dropCache();
    assertThat(cached(BAD)).isEqualTo(bytesOf(BAD, OLD));
  }

  @Test
  void theFileSystemReportsAFailureOnlyToTheFirstProgramThatAsks() throws IOException {
    failInTheBackground();

    assertThat(faulty.layer().takeWriteFailure(faulty.path())).isTrue();
    assertThat(faulty.layer().takeWriteFailure(faulty.path())).isFalse();
  }

  @Test
  void anUnreportedFailureFailsTheSyncOfTheNextProcess() throws IOException {
    failInTheBackground();

    reopen();

    assertThatIOException().isThrownBy(file::sync);
  }

  @Test
  void aFailureThatWasCollectedFailsNoLaterCall() throws IOException {
    failInTheBackground();

    assertThat(faulty.layer().takeFileErrors(faulty.path().getParent())).isTrue();

    reopen();
    assertThat(file.punch(0, PAGE)).isTrue();
    file.sync();
  }

  @Test
  void aReadFromTheDiskThatFailsToWriteADirtyPageLeavesTheFailureToTheSync() throws IOException {
    writeToUnwritablePage();

    assertThatIOException().isThrownBy(() -> onDisk(BAD));

    faulty.repair();
    assertThatIOException().isThrownBy(file::sync);
  }

  @Test
  void onlyAReadFromTheDiskShowsADroppedWrite() throws IOException {
    faulty.misdirect(BAD, -1);

    file.write(bytesOf(BAD, NEW), (long) BAD * PAGE);
    file.sync();

    assertThat(cached(BAD)).isEqualTo(bytesOf(BAD, NEW));
    assertThat(onDisk(BAD)).isEqualTo(bytesOf(BAD, OLD));
  }

  @Test
  void aMisdirectedWriteChangesAnotherPage() throws IOException {
    faulty.misdirect(BAD, 7);

    file.write(bytesOf(BAD, NEW), (long) BAD * PAGE);
    file.sync();

    assertThat(onDisk(7)).isEqualTo(bytesOf(BAD, NEW));
  }

  private void writeToUnwritablePage() throws IOException {
    faulty.makeUnwritable(BAD);
    file.write(bytesOf(BAD, NEW), (long) BAD * PAGE);
  }

  private void failInTheBackground() throws IOException {
    writeToUnwritablePage();
    faulty.failWriteback();
    faulty.repair();
  }

  private void reopen() throws IOException {
    file.close();
    file = faulty.layer().open(faulty.path());
  }

  private void dropCache() {
    file.advise(0, (long) PAGES * PAGE, false);
  }

  private ByteBuffer cached(int page) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(PAGE);
    file.read(bytes, (long) page * PAGE);
    return bytes.flip();
  }

  private ByteBuffer onDisk(int page) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(PAGE);
    file.readFromDisk(bytes, (long) page * PAGE);
    return bytes.flip();
  }
}
