package io.sandrift.server.drives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.store.InterceptedFiles;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.file.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A change that fails must not let a block go back behind its last write. In each case the drive
 * has ones in four blocks, and the page cache has twos in the second.
 */
@Tag("S12")
class FailedChangesTest {
  private static final int BLOCK = DriveFile.PAGE;
  private static final String EXTENTS = "extents-256k-0";

  private final Drive drive =
      new Drive("disk", new Object(), new Random(1), true, (fault, at) -> {});
  private final FileLayer mount = drive.mount();

  @TempDir Path directory;
  private ChecksummedFile file;
  private volatile boolean hasSyncFailed;
  private Runnable beforeFailureIsNoted = () -> {};
  private String punchFailure;

  /** The next write fails after so many bytes, unless this is 0. */
  private int shortWriteBytes;

  @BeforeEach
  void fill() throws IOException {
    file =
        new ChecksummedFileOpener(
                InterceptedFiles.of(mount, this::intercept),
                false,
                () -> true,
                () -> true,
                () -> hasSyncFailed,
                failure -> {
                  beforeFailureIsNoted.run();
                  hasSyncFailed = true;
                },
                () -> {})
            .open(directory.resolve(EXTENTS), spans -> {});
    file.write(blocks(4, 1), 0);
    file.sync();
    file.write(blocks(1, 2), BLOCK);
  }

  @AfterEach
  void close() throws IOException {
    file.close();
  }

  @Test
  void aWriteOverDamageLeavesNoSoundBlockWithoutAChecksum() throws IOException {
    damage(0);
    file.write(blocks(1, 2), BLOCK);
    drive.change(EXTENTS, its -> its.makeUnwritable(1));

    file.write(blocks(2, 3), 0);
    loseTheCache();

    assertThatIOException().isThrownBy(() -> read(1));
  }

  @Test
  void aSyncOfARangeTellsTheStoreOfItsFailure() {
    drive.failWriteback(EXTENTS::equals);

    assertThatIOException().isThrownBy(() -> file.sync(0, 4 * BLOCK));

    assertThat(hasSyncFailed).isTrue();
  }

  @Test
  void aSyncOfARangeWaitsForAnotherSyncThatHasTheOnlyReportOfAFailure() throws Exception {
    drive.failWriteback(EXTENTS::equals);
    FutureTask<Boolean> knowsOfFailure =
        new FutureTask<>(
            () -> {
              file.sync(0, 4 * BLOCK);
              return hasSyncFailed;
            });
    Thread flush = new Thread(knowsOfFailure);
    beforeFailureIsNoted =
        () -> {
          flush.start();
          await().until(() -> knowsOfFailure.isDone() || flush.getState() == Thread.State.BLOCKED);
        };

    assertThatIOException().isThrownBy(file::sync);

    assertThat(knowsOfFailure.get(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void aRepairThatFailsLeavesTheNextBlockAsItWas() throws IOException {
    damage(0);
    drive.change(EXTENTS, its -> its.makeUnwritable(0));

    assertThatIOException().isThrownBy(() -> file.write(blocks(2, 3), 0));
    file.sync();

    assertThat(read(1)).isEqualTo(blocks(1, 2));
  }

  @Test
  void aWriteRepairsTheDamagedBlocksBetweenItsSoundOnes() throws IOException {
    damage(2);

    file.write(blocks(4, 3).position(512).limit(3 * BLOCK + 512), 512);
    file.sync();
    drive.forgetWriteErrors();

    assertThat(read(0)).isEqualTo(blocks(1, 3).put(0, blocks(1, 1), 0, 512));
    assertThat(read(1)).isEqualTo(blocks(1, 3));
    assertThat(read(2)).isEqualTo(blocks(1, 3));
    assertThat(read(3)).isEqualTo(blocks(1, 1).put(0, blocks(1, 3), 0, 512));
    assertThat(file.damage().count()).isZero();
  }

  @Test
  void theBlocksThatAShortWriteHasReachedGetChecksums() {
    shortWriteBytes = BLOCK;

    assertThatIOException().isThrownBy(() -> file.write(blocks(2, 3), BLOCK));
    loseTheCache();

    assertThatIOException().isThrownBy(() -> read(1));
  }

  @Test
  void aShortWriteDamagesNoBlock() throws IOException {
    shortWriteBytes = BLOCK + 512;

    assertThatIOException().isThrownBy(() -> file.write(blocks(3, 3), BLOCK));
    file.acceptUnverified(2 * BLOCK);

    assertThat(read(1)).isEqualTo(blocks(1, 3));
    assertThat(read(2)).isEqualTo(blocks(1, 1).put(0, blocks(1, 3), 0, 512));
    assertThat(read(3)).isEqualTo(blocks(1, 1));
  }

  /** XFS writes the dirty pages of a range before it makes a hole there. */
  @Test
  void aPunchThatFailsWithAWritebackIsAFailedSync() {
    loseTheCache();
    punchFailure = "Input/output error";

    assertThatIOException().isThrownBy(() -> file.punch(BLOCK, BLOCK));

    assertThatIOException().isThrownBy(() -> read(1));
  }

  @Test
  void aPunchThatFailsAloneCostsNoData() throws IOException {
    punchFailure = "Input/output error";

    assertThatIOException().isThrownBy(() -> file.punch(BLOCK, BLOCK));
    file.acceptUnverified(BLOCK);

    assertThat(read(1)).isEqualTo(blocks(1, 2));
  }

  @Test
  void aPunchOnAFullDiskWaitsForNoSync() {
    punchFailure = "No space left on device";

    assertThatIOException().isThrownBy(() -> file.punch(BLOCK, BLOCK));

    drive.change(EXTENTS, its -> assertThat(its.isDirty()).isTrue());
  }

  private void intercept(Path path, String method, Object[] arguments) throws IOException {
    if (!path.endsWith(EXTENTS)) {
      return;
    }
    if (method.equals("punch") && punchFailure != null) {
      throw new IOException(punchFailure);
    }
    if (method.equals("write") && shortWriteBytes > 0) {
      ByteBuffer source = (ByteBuffer) arguments[0];
      try (FileLayer.ExtentFile raw = mount.open(path)) {
        raw.write(source.slice(source.position(), shortWriteBytes), (long) arguments[1]);
      }
      source.position(source.position() + shortWriteBytes);
      shortWriteBytes = 0;
      throw new IOException("No space left on device");
    }
  }

  /** The drive drops a write of the block, and a read finds that out. */
  private void damage(int block) throws IOException {
    file.sync();
    file.write(blocks(1, 9), (long) block * BLOCK);
    drive.change(EXTENTS, its -> its.misdirectTo(-1));
    file.sync();
    drive.forgetWriteErrors();
    assertThatIOException().isThrownBy(() -> read(block));
  }

  /** The drive refuses the dirty pages, and the kernel drops them. */
  private void loseTheCache() {
    drive.failWriteback(EXTENTS::equals);
    drive.reclaimMemory(true);
  }

  private ByteBuffer read(int block) throws IOException {
    ByteBuffer found = ByteBuffer.allocate(BLOCK);
    file.read(found, (long) block * BLOCK);
    return found.flip();
  }

  private static ByteBuffer blocks(int count, int value) {
    byte[] bytes = new byte[count * BLOCK];
    Arrays.fill(bytes, (byte) value);
    return ByteBuffer.wrap(bytes);
  }
}
