package io.sandrift.server.store.file;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SystemFilesTest {

  private static final int BLOCK = 64 * 1024;

  @TempDir Path directory;
  private SystemFiles files;

  @BeforeEach
  void begin() {
    files = new SystemFiles();
  }

  @Test
  void aReadFromTheDiskGivesAnyRangeWithUnsyncedWritesAndZerosBehindTheEnd(@TempDir Path other)
      throws IOException {
    try (FileLayer.ExtentFile unsynced = new SystemFiles().open(other.resolve("file"))) {
      unsynced.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 4095);
      ByteBuffer found = ByteBuffer.wrap(new byte[] {9, 9, 9, 9, 9});

      unsynced.readFromDisk(found, 4094);

      assertThat(found.array()).containsExactly(0, 1, 2, 3, 0);
    }
  }

  @Test
  void theRoomOfADirectoryThatIsMissingIsAnErrorAndNotZero() {
    assertThatThrownBy(() -> files.usableBytes(directory.resolve("missing")))
        .isInstanceOf(IOException.class);
  }

  @Test
  void theRoomOfADirectoryIsThatOfItsFileSystem() throws Exception {
    assertThat(files.usableBytes(directory)).isPositive();
  }

  @Test
  void rangeBeyondTheEndReadsAsZeros() throws Exception {
    try (ExtentFile file = files.open(directory.resolve("file"))) {
      file.write(ByteBuffer.wrap(filled(10, 1)), 0);
      ByteBuffer found = ByteBuffer.wrap(filled(20, 9));
      file.read(found, 5);
      assertThat(found.array()).startsWith(filled(5, 1)).endsWith(new byte[15]);
    }
  }

  @Test
  void durableWritesOfWholePagesAreSeenByLargerReads() throws Exception {
    try (ExtentFile file = files.open(directory.resolve("file"))) {
      file.write(ByteBuffer.wrap(filled(BLOCK, 1)), 0);
      ByteBuffer found = ByteBuffer.allocate(4 * BLOCK);

      file.writeDurably(ByteBuffer.wrap(filled(4096, 2)), 0);
      file.writeDurably(ByteBuffer.wrap(filled(2 * BLOCK, 3)), BLOCK);

      file.read(found, 0);
      assertThat(List.of(found.get(0), found.get(4096), found.get(BLOCK), found.get(3 * BLOCK)))
          .containsExactly((byte) 2, (byte) 1, (byte) 3, (byte) 0);
    }
  }

  @Test
  void aCachedReadFillsItsPartOfTheBuffer() throws Exception {
    try (ExtentFile file = files.open(directory.resolve("file"))) {
      file.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}), 0);
      ByteBuffer found = ByteBuffer.allocateDirect(8).slice(2, 4);
      // May find out that this file system can't tell.
      file.readCached(ByteBuffer.allocateDirect(1), 0);

      assertThat(file.readCached(found.position(1).limit(3), 2)).isTrue();
      assertThat(found.clear()).isEqualTo(ByteBuffer.wrap(new byte[] {0, 3, 4, 0}));
    }
  }

  @Test
  void aCachedReadPastTheEndLeavesNoOldBytes() throws Exception {
    try (ExtentFile file = files.open(directory.resolve("file"))) {
      file.write(ByteBuffer.wrap(new byte[] {1}), 0);
      ByteBuffer found = ByteBuffer.allocateDirect(2).put(1, (byte) 9);

      boolean isRead = file.readCached(found, 0);

      assertThat(isRead && found.clear().get(1) != 0).isFalse();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aHoleReadsAsZerosAndGivesItsBlocksBack() throws Exception {
    Path path = directory.resolve("file");
    try (ExtentFile file = files.open(path)) {
      file.write(ByteBuffer.wrap(filled(4 * BLOCK, 1)), 0);
      file.sync();
      long before = blocks(path);
      assertThat(file.punch(BLOCK, 2 * BLOCK)).isTrue();
      assertThat(blocks(path)).isLessThanOrEqualTo(before - 2 * BLOCK / 512);
      ByteBuffer found = ByteBuffer.allocate(4 * BLOCK);
      file.read(found, 0);
      assertThat(found.array())
          .startsWith(filled(BLOCK, 1))
          .endsWith(filled(BLOCK, 1))
          .containsSequence(new byte[2 * BLOCK]);
      assertThat(file.size()).isEqualTo(4 * BLOCK);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void onlyFullyAllocatedRangesAreSolid() throws Exception {
    try (ExtentFile file = files.open(directory.resolve("file"))) {
      file.write(ByteBuffer.wrap(filled(4 * BLOCK, 1)), 0);
      file.punch(2 * BLOCK, BLOCK);
      assertThat(file.isSolid(0, 2 * BLOCK)).isTrue();
      assertThat(file.isSolid(BLOCK, BLOCK + 1)).isFalse();
      assertThat(file.isSolid(2 * BLOCK, 1)).isFalse();
      assertThat(file.isSolid(3 * BLOCK, BLOCK)).isTrue();
      assertThat(file.isSolid(3 * BLOCK, BLOCK + 1)).as("behind the end").isFalse();
      assertThat(file.isSolid(9 * BLOCK, 1)).as("far behind it").isFalse();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void missingHoleSupportIsReportedAndIsNotAFailure() throws Exception {
    try (ExtentFile file = files.open(Path.of("/dev/null"))) {
      assertThat(file.punch(0, BLOCK)).isFalse();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aHoleThatIsAskedForWronglyIsAFailure() throws Exception {
    try (ExtentFile file = files.open(directory.resolve("file"))) {
      assertThatThrownBy(() -> file.punch(0, -1)).isInstanceOf(IOException.class);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFileThatIsClosedIsLetGo() throws Exception {
    Path path = directory.toRealPath().resolve("file");
    ExtentFile file = files.open(path);
    assertThat(descriptorsOf(path)).isPositive();
    file.close();
    assertThat(descriptorsOf(path)).isZero();
  }

  @Test
  void aFileThatIsMissingHasNoLength() throws Exception {
    Path path = directory.resolve("file");
    assertThat(files.length(path)).isEqualTo(-1);
    Files.write(path, new byte[7]);
    assertThat(files.length(path)).isEqualTo(7);
  }

  /** Otherwise a flush would claim that data are safe. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void failedSyncIsReported() throws Exception {
    try (ExtentFile file = files.open(Path.of("/dev/null"))) {
      assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
    }
  }

  /** Its bytes are of no use after a power cut if nothing leads to them. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void theFirstSyncMakesTheFilesNameDurableToo() throws Exception {
    Path lost = Files.createDirectory(directory.resolve("lost"));
    try (ExtentFile named = files.open(lost.resolve("named"));
        ExtentFile nameless = files.open(lost.resolve("nameless"))) {
      named.sync();
      Files.delete(lost.resolve("named"));
      Files.delete(lost.resolve("nameless"));
      Files.delete(lost);
      named.sync();
      assertThatThrownBy(nameless::sync).isInstanceOf(IOException.class);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void holesAreMadeWithoutALibraryOnTheDataDisk() throws Exception {
    try (ExtentFile file = files.open(directory.resolve("file"))) {
      assertThat(file.punch(0, BLOCK)).isTrue();
      assertThat(directory).isDirectoryNotContaining("glob:**.so");
    }
  }

  private static long descriptorsOf(Path path) throws IOException {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      return descriptors.filter(each -> leadsTo(each, path)).count();
    }
  }

  private static boolean leadsTo(Path descriptor, Path path) {
    try {
      return Files.readSymbolicLink(descriptor).equals(path);
    } catch (IOException e) {
      return false; // closed meanwhile
    }
  }

  /** In units of 512 bytes. */
  private static long blocks(Path path) throws IOException {
    Process stat = new ProcessBuilder("stat", "-c", "%b", path.toString()).start();
    String answer = new String(stat.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    return Long.parseLong(answer.strip());
  }
}
