package io.sandrift.acceptance.mirroring;

import java.util.Arrays;

/**
 * One change of a range of blocks: a write, a trim, a rollback or a restore.
 *
 * @param numbers what each block then has; see {@link BlockImage}
 * @param isAtomic false if a crash or a snapshot may catch the step half done
 */
record HostStep(int volume, int first, int[] numbers, boolean isAtomic) {

  /** A write, or with the number 0 a trim. */
  static HostStep of(int volume, int first, int blocks, int number) {
    int[] numbers = new int[blocks];
    Arrays.fill(numbers, number);
    return new HostStep(volume, first, numbers, false);
  }

  int blocks() {
    return numbers.length;
  }

  HostStep with(int[] others) {
    return new HostStep(volume, first, others, isAtomic);
  }

  @Override
  public String toString() {
    return isAtomic
        ? "replacement of volume " + volume
        : "number %d to blocks %d+%d of volume %d".formatted(numbers[0], first, blocks(), volume);
  }
}
