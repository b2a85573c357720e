package io.sandrift.server.store.compression;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeded;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class UnitFramesTest {
  private static final int GRAIN = BlockMasks.GRAIN_BYTES;
  private static final int BLOCK = BlockMasks.BYTES;

  private final ByteBuffer slot = ByteBuffer.allocateDirect(UnitFrames.maxEncodedBytes(16 * GRAIN));
  private final ByteBuffer decoded = ByteBuffer.allocate(GRAIN);

  @Seeded(20)
  void everyGrainDecodesToItsOriginalAndKeepsItsChecksums(long seed) {
    Random random = new Random(seed);
    ByteBuffer unit = ByteBuffer.allocate(GRAIN << seed % 5);
    for (int at = 0; at < unit.capacity(); at += GRAIN) {
      int length = random.nextInt(3) > 0 ? GRAIN : random.nextInt(2) * 3 * BLOCK;
      unit.put(
          at,
          SampleData.of(
              length,
              random.nextBoolean() ? random.nextInt(513) : 440 + random.nextInt(73),
              random));
    }

    FrameTable frames = UnitFrames.encode(unit, slot).frames();

    for (int grain = 0; grain < unit.capacity() / GRAIN; grain++) {
      ByteBuffer original = unit.slice(grain * GRAIN, GRAIN);
      assertThat(frames.isZeros(grain)).isEqualTo(Zeros.isAll(original));
      if (!frames.isZeros(grain)) {
        assertThat(UnitFrames.decode(frame(frames, grain), grain, decoded)).isTrue();
        assertThat(decoded).isEqualTo(original);
      }
      assertThat(UnitFrames.checksums(slot, grain)[2])
          .isEqualTo(BlockChecksum.of(BlockChecksum.crc(original, 2 * BLOCK), 0));
    }
  }

  @Test
  void aUnitMustSaveAnEighthOfWhatItTakes() {
    assertThat(encode(16, 400).isWorthwhile(16 * GRAIN)).isTrue();
    assertThat(encode(16, 460).isWorthwhile(16 * GRAIN)).isFalse();
    assertThat(encode(1, 1).isWorthwhile(2 * BLOCK)).isFalse();
  }

  @Test
  void everyChangedByteOfAFrameIsDetected() {
    ByteBuffer frame = frame(encode(1, 20).frames(), 0);
    for (int at = 0; at < 10 + frame.getInt(6); at++) {
      frame.put(at, (byte) ~frame.get(at));
      assertThat(UnitFrames.decode(frame, 0, decoded)).as("byte %d", at).isFalse();
      frame.put(at, (byte) ~frame.get(at));
    }
  }

  @Test
  void theFrameOfAnotherGrainIsRefused() {
    assertThat(UnitFrames.decode(frame(encode(2, 20).frames(), 1), 0, decoded)).isFalse();
  }

  @Seeded(5)
  void nonsenseWithTheRightCrcNeitherThrowsNorWritesOutsideItsGrain(long seed) {
    Random random = new Random(seed);
    ByteBuffer around = ByteBuffer.allocate(3 * GRAIN);
    int refused = 0;
    for (int i = 0; i < 200; i++) {
      ByteBuffer frame = frame(encode(1, 20).frames(), 0);
      int length = frame.getInt(6);
      for (int changes = 1 + random.nextInt(20); changes > 0; changes--) {
        frame.put(10 + random.nextInt(length), (byte) random.nextInt());
      }
      CRC32C crc = new CRC32C();
      crc.update(frame.slice(4, 6 + length));
      frame.putInt(0, (int) crc.getValue());

      refused += UnitFrames.decode(frame, 0, around.slice(GRAIN, GRAIN)) ? 0 : 1;
    }
    assertThat(refused).isPositive();
    assertThat(Zeros.isAll(around.slice(0, GRAIN)) && Zeros.isAll(around.slice(2 * GRAIN, GRAIN)))
        .isTrue();
  }

  /** Stored data must stay readable, whichever library decodes them. */
  @Test
  void aFrameOfRelease08Decodes() {
    ByteBuffer frame = ByteBuffer.allocate(BLOCK).putInt(0).put((byte) 1).put((byte) 3).putInt(267);
    frame.put(HexFormat.of().parseHex("1f070100" + "ff".repeat(256) + "e7" + "500707070707"));
    CRC32C crc = new CRC32C();
    crc.update(frame.array(), 4, 6 + 267);

    assertThat(UnitFrames.decode(frame.putInt(0, (int) crc.getValue()), 3, decoded)).isTrue();
    assertThat(decoded.array()).containsOnly(7);
  }

  private UnitFrames.Encoded encode(int grains, int randomPerSector) {
    return UnitFrames.encode(
        ByteBuffer.wrap(SampleData.of(grains * GRAIN, randomPerSector, new Random(1))), slot);
  }

  private ByteBuffer frame(FrameTable frames, int grain) {
    return slot.slice(frames.startOf(grain), frames.bytesOf(grain));
  }
}
