package io.sandrift.acceptance.mirroring;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The contents of a mirror's volumes, as the number of the write that each block has. A block's
 * bytes follow from that number and from its place, so damaged and misplaced blocks are recognized.
 * Blocks of zeros, and those beyond a volume's end, have the number 0. For one thread.
 */
final class BlockImage {
  static final int VOLUMES = 2;
  static final int BLOCK_BYTES = 512;
  static final int MAX_BLOCKS = 8192;

  /** The number of a block that no host has written there. */
  static final int GARBAGE = -1;

  private final int[][] numbers = new int[VOLUMES][MAX_BLOCKS];
  private long hash;

  /** Returns the bytes that a host writes for a step. */
  static ByteBuffer bytesOf(HostStep step) {
    ByteBuffer bytes = ByteBuffer.allocate(step.blocks() * BLOCK_BYTES);
    for (int i = 0; i < step.blocks(); i++) {
      bytes.put(bytesOf(step.volume(), step.first() + i, step.numbers()[i]));
    }
    return bytes.flip();
  }

  private static ByteBuffer bytesOf(int volume, int block, int number) {
    ByteBuffer bytes = ByteBuffer.allocate(BLOCK_BYTES);
    if (number != 0) {
      SplittableRandom random = new SplittableRandom(hashOf(volume, block, number));
      bytes.putLong(number);
      while (bytes.hasRemaining()) {
        bytes.putLong(random.nextLong());
      }
    }
    return bytes.clear();
  }

  /** Takes in what was read from a volume. */
  void decode(int volume, ByteBuffer bytes) {
    for (int block = 0; block < bytes.limit() / BLOCK_BYTES; block++) {
      ByteBuffer found = bytes.slice(block * BLOCK_BYTES, BLOCK_BYTES);
      int number = (int) found.getLong(0);
      set(volume, block, found.equals(bytesOf(volume, block, number)) ? number : GARBAGE);
    }
  }

  /** Applies a step, and returns the step that undoes it. */
  HostStep apply(HostStep step) {
    HostStep undo = part(step);
    for (int i = 0; i < step.blocks(); i++) {
      set(step.volume(), step.first() + i, step.numbers()[i]);
    }
    return undo;
  }

  /** Returns the step that writes this image's blocks to the range of another step. */
  HostStep part(HostStep range) {
    int end = range.first() + range.blocks();
    return range.with(Arrays.copyOfRange(numbers[range.volume()], range.first(), end));
  }

  /** Returns the step that sets a volume back to this image, as a rollback does. */
  HostStep wholeVolume(int volume) {
    return new HostStep(volume, 0, numbers[volume].clone(), true);
  }

  int number(int volume, int block) {
    return numbers[volume][block];
  }

  /** Equal images have equal hashes. */
  long hash() {
    return hash;
  }

  private void set(int volume, int block, int number) {
    hash ^= hashOf(volume, block, numbers[volume][block]) ^ hashOf(volume, block, number);
    numbers[volume][block] = number;
  }

  private static long hashOf(int volume, int block, int number) {
    long key = ((long) number << 32) + (long) volume * MAX_BLOCKS + block;
    return number == 0 ? 0 : new SplittableRandom(key).nextLong();
  }
}
