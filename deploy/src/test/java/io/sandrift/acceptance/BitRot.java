package io.sandrift.acceptance;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * Simulates bit rot: finds a block of an image in a server's extent files, and flips one of its
 * bits.
 */
public final class BitRot {
  private static final int BLOCK = 4096;
  private static final long CRC32C_POLYNOMIAL = 0x1_1EDC_6F41L;
  private static final long CRC32_POLYNOMIAL = 0x1_04C1_1DB7L;

  private record Place(Path file, int position) {}

  private BitRot() {}

  /** Returns whether the data directory had that block. */
  public static boolean flip(Path data, byte[] image, int offset) throws IOException {
    Optional<Place> place = find(data, image, offset);
    if (place.isPresent()) {
      try (FileChannel file = FileChannel.open(place.get().file(), StandardOpenOption.WRITE)) {
        file.write(
            ByteBuffer.wrap(new byte[] {(byte) (image[offset] ^ 1)}), place.get().position());
      }
    }
    return place.isPresent();
  }

  /**
   * Changes a block so that it keeps its checksum, and only another copy can tell. A multiple of
   * both polynomials changes neither its CRC32C nor its CRC32.
   */
  public static void flipUnnoticed(Path data, byte[] image, int offset) throws IOException {
    Place place = find(data, image, offset).orElseThrow();
    BitSet bits = BitSet.valueOf(Arrays.copyOfRange(image, offset, offset + BLOCK));
    for (int i = 0; i <= Integer.SIZE; i++) {
      for (int j = 0; j <= Integer.SIZE; j++) {
        if (((CRC32C_POLYNOMIAL >> i) & (CRC32_POLYNOMIAL >> j) & 1) != 0) {
          bits.flip(Long.SIZE - i - j);
        }
      }
    }
    try (FileChannel file = FileChannel.open(place.file(), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(Arrays.copyOf(bits.toByteArray(), BLOCK)), place.position());
    }
  }

  public static boolean isWhole(Path data, byte[] image, int offset) throws IOException {
    return find(data, image, offset).isPresent();
  }

  private static Optional<Place> find(Path data, byte[] image, int offset) throws IOException {
    try (var files = Files.newDirectoryStream(data.resolve("store"), "extents-*")) {
      for (Path file : files) {
        byte[] bytes = Files.readAllBytes(file);
        for (int at = 0; at + BLOCK <= bytes.length; at += BLOCK) {
          if (Arrays.equals(bytes, at, at + BLOCK, image, offset, offset + BLOCK)) {
            return Optional.of(new Place(file, at));
          }
        }
      }
    }
    return Optional.empty();
  }
}
