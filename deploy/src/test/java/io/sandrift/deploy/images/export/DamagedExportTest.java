package io.sandrift.deploy.images.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sandrift.deploy.images.Chunk;
import io.sandrift.deploy.images.DamagedRanges;
import io.sandrift.deploy.images.Range;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class DamagedExportTest {

  private static final int MIB = 1 << 20;
  private static final int HEAD = 24;
  private static final SnapshotIdentity SUNDAY =
      new SnapshotIdentity(SnapshotName.parse("db:sunday"), "0123456789abcdef");

  private final Random random = new Random(12);
  private final DamagedRanges damage = DamagedRanges.skipped();

  @Test
  void aWrongChecksumNamesItsPlaceInTheFileAndInTheVolume() throws IOException {
    List<Chunk> chunks = randomChunks(4, 4096);
    byte[] backup = write(full(4 * 4096), chunks);
    int record = positionOf(backup, chunks.get(2)) - HEAD;
    backup[record + 100] ^= 1;
    assertThatIOException()
        .isThrownBy(() -> read(backup, DamagedRanges.refused()))
        .withMessageContainingAll("at byte " + record, "bytes 8192 to 12287", "--skip-damaged");
  }

  @Test
  @Tag("gate")
  void aFlippedBitCostsAtMostTheDataThatItIsIn() throws IOException {
    List<Chunk> chunks =
        List.of(randomChunk(0, 2048), Chunk.zeros(2048, 4096), randomChunk(6144, 2048));
    byte[] whole = write(full(8192), chunks);
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= (byte) (1 << (at % 8));
      List<Chunk> expected = new ArrayList<>(chunks);
      for (int i : new int[] {0, 2}) {
        int data = positionOf(whole, chunks.get(i));
        if (at >= data && at < data + 2048) {
          expected.set(i, Chunk.lost(chunks.get(i).offset(), 2048));
        }
      }
      assertThat(read(flipped, DamagedRanges.skipped())).as("byte %d", at).isEqualTo(expected);
    }
  }

  @Test
  void aDestroyedSectorAnywhereGivesNoWrongDataAndCostsAtMostThreeRecords() throws IOException {
    List<Chunk> chunks = randomChunks(8, 4096);
    byte[] whole = write(full(8 * 4096), chunks);
    for (int at = 512; at < whole.length; at += 97) {
      byte[] damaged = whole.clone();
      Arrays.fill(damaged, at, Math.min(at + 512, whole.length), (byte) 0);
      DamagedRanges its = DamagedRanges.skipped();
      List<Chunk> read = read(damaged, its);
      assertThat(read.stream().filter(chunk -> !chunk.isLost())).isSubsetOf(chunks);
      assertThat(read.stream().mapToLong(Chunk::length).sum()).isEqualTo(8 * 4096);
      assertThat(its.ranges().stream().mapToLong(Range::length).sum())
          .isEqualTo(read.stream().filter(Chunk::isLost).mapToLong(Chunk::length).sum())
          .isLessThanOrEqualTo(3 * 4096);
    }
  }

  @Test
  void aBackupInsideTheVolumeIsNotMistakenForTheNextRecord() throws IOException {
    byte[] inner = write(full(64 * 4096), randomChunks(64, 4096));
    List<Chunk> chunks = new ArrayList<>(randomChunks(6, MIB));
    chunks.set(0, Chunk.of(0, ByteBuffer.wrap(Arrays.copyOf(inner, MIB))));
    byte[] backup = write(full(6 * MIB), chunks);
    int data = positionOf(backup, chunks.get(1)) - HEAD - 4 - MIB;
    Arrays.fill(backup, data - HEAD, data, (byte) 0);
    chunks.set(0, Chunk.lost(0, MIB));
    assertThat(read(backup, damage).equals(chunks)).isTrue();
  }

  @Test
  void aGapInAnIncrementIsListedButOverwritesNothing() throws IOException {
    List<Chunk> chunks =
        List.of(randomChunk(0, 4096), randomChunk(MIB, 4096), randomChunk(2 * MIB, 4096));
    byte[] backup =
        write(new ExportHeader(SUNDAY, SUNDAY, Instant.EPOCH, 4 * MIB, 512, false), chunks);
    int data = positionOf(backup, chunks.get(1));
    Arrays.fill(backup, data - HEAD, data, (byte) 0);
    assertThat(read(backup, damage)).containsExactly(chunks.get(0), chunks.get(2));
    assertThat(damage.ranges()).containsExactly(new Range(4096, 2 * MIB - 4096, false));
  }

  @Test
  void aTruncatedBackupGivesWhatItHas() throws IOException {
    List<Chunk> chunks = randomChunks(3, 4096);
    byte[] backup = write(full(3 * 4096), chunks);
    assertThat(read(Arrays.copyOf(backup, positionOf(backup, chunks.get(1)) + 9), damage))
        .containsExactly(chunks.get(0), Chunk.lost(4096, 8192));
  }

  @Test
  void aRangeThatTheExportSkippedIsNoZerosToTheImport() throws IOException {
    List<Chunk> chunks = List.of(Chunk.zeros(0, 512), Chunk.lost(512, 512), Chunk.zeros(1024, 512));
    byte[] backup = write(full(1536), chunks);
    assertThatIOException()
        .isThrownBy(() -> read(backup, DamagedRanges.refused()))
        .withMessageContainingAll("lacks bytes 512 to 1023", "--skip-damaged");
    assertThat(read(backup, damage)).isEqualTo(chunks);
  }

  private static ExportHeader full(long sizeBytes) {
    return new ExportHeader(SUNDAY, null, Instant.EPOCH, sizeBytes, 512, false);
  }

  private List<Chunk> randomChunks(int count, int length) {
    return IntStream.range(0, count).mapToObj(i -> randomChunk(i * length, length)).toList();
  }

  private Chunk randomChunk(int offset, int length) {
    byte[] data = new byte[length];
    random.nextBytes(data);
    return Chunk.of(offset, ByteBuffer.wrap(data));
  }

  private static int positionOf(byte[] backup, Chunk chunk) {
    return IntStream.range(0, backup.length - 8)
        .filter(at -> ByteBuffer.wrap(backup).getLong(at) == chunk.data().getLong(0))
        .findFirst()
        .orElseThrow();
  }

  private static byte[] write(ExportHeader header, List<Chunk> chunks) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ExportWriter writer = ExportWriter.begin(out, header, chunks.stream().anyMatch(Chunk::isLost));
    for (Chunk chunk : chunks) {
      writer.put(chunk);
    }
    writer.finish();
    return out.toByteArray();
  }

  private static List<Chunk> read(byte[] backup, DamagedRanges damage) throws IOException {
    ExportReader reader = new ExportReader(new ByteArrayInputStream(backup), damage);
    List<Chunk> chunks = new ArrayList<>();
    for (Chunk chunk = reader.next(); chunk != null; chunk = reader.next()) {
      chunks.add(chunk);
    }
    return chunks;
  }
}
