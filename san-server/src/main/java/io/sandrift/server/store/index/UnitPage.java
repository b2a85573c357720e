package io.sandrift.server.store.index;

import java.util.Arrays;

/**
 * One page of a {@link UnitMap}: the values of 512 consecutive stripe units. A disk has only some
 * of a volume's partitions, so the page is packed, and absent values take only a bit. Immutable.
 */
final class UnitPage {
  static final int UNITS = 512;

  private static final int MASKS = UNITS / Long.SIZE;

  /** A bit for each unit, then the values of those whose bit is set. */
  private final long[] words;

  private UnitPage(long[] words) {
    this.words = words;
  }

  /**
   * @param values one for each unit, or {@link UnitMap#NONE}
   */
  static UnitPage of(long[] values) {
    long[] words = new long[MASKS + UNITS];
    int length = MASKS;
    for (int at = 0; at < UNITS; at++) {
      if (values[at] != UnitMap.NONE) {
        words[at / Long.SIZE] |= 1L << at;
        words[length++] = values[at];
      }
    }
    return new UnitPage(Arrays.copyOf(words, length));
  }

  static long numberOf(long unit) {
    return unit / UNITS;
  }

  static int placeOf(long unit) {
    return (int) unit & (UNITS - 1);
  }

  long get(long unit) {
    int at = placeOf(unit);
    return has(at) ? words[indexOf(at)] : UnitMap.NONE;
  }

  UnitPage with(long unit, long value) {
    if (get(unit) == value) {
      return this;
    }
    int at = placeOf(unit);
    int index = indexOf(at);
    int oldRest = has(at) ? index + 1 : index;
    int newRest = value == UnitMap.NONE ? index : index + 1;
    long[] changed = Arrays.copyOf(words, words.length + newRest - oldRest);
    System.arraycopy(words, oldRest, changed, newRest, words.length - oldRest);
    if (value == UnitMap.NONE) {
      changed[at / Long.SIZE] &= ~(1L << at);
    } else {
      changed[at / Long.SIZE] |= 1L << at;
      changed[index] = value;
    }
    return new UnitPage(changed);
  }

  private boolean has(int at) {
    return (words[at / Long.SIZE] & (1L << at)) != 0;
  }

  private int indexOf(int at) {
    int index = MASKS + Long.bitCount(words[at / Long.SIZE] & ((1L << at) - 1));
    for (int mask = 0; mask < at / Long.SIZE; mask++) {
      index += Long.bitCount(words[mask]);
    }
    return index;
  }

  int heapBytes() {
    return 32 + Long.BYTES * words.length;
  }
}
