package io.sandrift.deploy.images.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sandrift.deploy.images.Chunk;
import io.sandrift.deploy.images.DamagedRanges;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ExportFormatTest {

  private static final long SIZE = 1L << 40;
  private static final SnapshotIdentity SUNDAY =
      new SnapshotIdentity(SnapshotName.parse("db:sunday"), "0123456789abcdef");
  private static final SnapshotIdentity MONDAY =
      new SnapshotIdentity(SnapshotName.parse("db:monday"), "fedcba9876543210");
  private static final ExportHeader FULL =
      new ExportHeader(SUNDAY, null, Instant.EPOCH, SIZE, 512, false);
  private static final ExportHeader INCREMENT =
      new ExportHeader(MONDAY, SUNDAY, Instant.EPOCH, SIZE, 512, false);

  /** Backups outlive programs: the file was made from the description, and never changes. */
  @Test
  void formatOneIsWrittenAndReadAsDescribed() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/format-1.backup")) {
      byte[] described = in.readAllBytes();
      assertThat(sample()).isEqualTo(described);
      assertThat(new ExportReader(stream(described), DamagedRanges.refused()).header())
          .isEqualTo(INCREMENT);
      assertThat(read(described)).containsExactly(data(512), Chunk.zeros(4096, 1L << 39));
    }
  }

  @Test
  void onlyZerosThatTouchBecomeOneRecord() throws IOException {
    assertThat(
            read(
                write(
                    INCREMENT,
                    Chunk.zeros(512, 512),
                    Chunk.zeros(1024, 512),
                    Chunk.zeros(2048, 512))))
        .containsExactly(Chunk.zeros(512, 1024), Chunk.zeros(2048, 512));
  }

  @Test
  void aFlippedBitAnywhereIsDamageAndNoRawImage() throws IOException {
    byte[] whole = sample();
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= (byte) (1 << (at % 8));
      assertThat(ExportReader.recognizes(stream(flipped))).isTrue();
      assertRefused(flipped, "damaged");
    }
  }

  @Test
  void anEndAnywhereElseIsTruncation() throws IOException {
    byte[] whole = sample();
    for (int length = 0; length < whole.length; length++) {
      assertRefused(Arrays.copyOf(whole, length), "truncated: it breaks off after " + length);
    }
  }

  @Test
  void aMissingRecordIsFound() throws IOException {
    byte[] bytes = sample();
    int record = ExportFormat.HEAD_BYTES + Integer.BYTES;
    System.arraycopy(bytes, bytes.length - record, bytes, bytes.length - 2 * record, record);
    assertRefused(Arrays.copyOf(bytes, bytes.length - record), "wrong checksum");
  }

  @Test
  void nothingMayFollowTheEnd() throws IOException {
    assertRefused(Arrays.copyOf(sample(), sample().length + 1), "more follows");
  }

  @Test
  void aLaterFormatIsNamed() throws IOException {
    assertRefused(ByteBuffer.wrap(sample()).putInt(16, 3).array(), "is of format 3");
  }

  @Test
  void impossibleRangesAreRefusedThoughTheirChecksumsAreRight() throws IOException {
    assertRefused(write(INCREMENT, data(512), data(0)), "out of order");
    assertRefused(write(INCREMENT, data(SIZE)), "not within the volume");
    assertRefused(write(INCREMENT, data(7)), "not of whole blocks");
    assertRefused(write(INCREMENT, Chunk.of(0, ByteBuffer.allocate(2 << 20))), "too long");
    assertRefused(write(FULL, data(512)), "out of order");
    assertRefused(write(FULL, data(0)), "before the volume's end");
  }

  @Test
  void aRestoredSnapshotKeepsItsIdEvenWithTheLongestName() {
    SnapshotIdentity original =
        new SnapshotIdentity(SnapshotName.parse("db:" + "x".repeat(63)), SUNDAY.id());
    SnapshotName restored = original.restoredTo(new VolumeName("other"));
    assertThat(original.matches(new Snapshot(restored, "other", 7, Instant.EPOCH, SIZE, false)))
        .isTrue();
  }

  private static void assertRefused(byte[] backup, String cause) {
    assertThatIOException().isThrownBy(() -> read(backup)).withMessageContaining(cause);
  }

  private static byte[] sample() throws IOException {
    return write(INCREMENT, data(512), Chunk.zeros(4096, 1L << 39));
  }

  private static Chunk data(long offset) {
    return Chunk.of(offset, StandardCharsets.US_ASCII.encode("data".repeat(128)));
  }

  private static byte[] write(ExportHeader header, Chunk... chunks) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ExportWriter writer = ExportWriter.begin(out, header, false);
    for (Chunk chunk : chunks) {
      writer.put(chunk);
    }
    writer.finish();
    return out.toByteArray();
  }

  private static List<Chunk> read(byte[] backup) throws IOException {
    ExportReader reader = new ExportReader(stream(backup), DamagedRanges.refused());
    List<Chunk> chunks = new ArrayList<>();
    for (Chunk chunk = reader.next(); chunk != null; chunk = reader.next()) {
      chunks.add(chunk);
    }
    return chunks;
  }

  private static BufferedInputStream stream(byte[] bytes) {
    return new BufferedInputStream(new ByteArrayInputStream(bytes));
  }
}
