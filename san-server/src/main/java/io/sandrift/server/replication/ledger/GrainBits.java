package io.sandrift.server.replication.ledger;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory bitmap with one bit for each grain (64 KiB) of the 1 GiB that a {@link
 * ResyncBitmapSegment} covers, in words of 32 bits. A set bit marks a grain that a resync must
 * compare. Only the 16 MiB regions that are partly marked take heap. Not thread-safe.
 */
final class GrainBits {
  static final int REGION_WORDS = GrainPage.WORDS / ResyncBitmapSegment.REGIONS;

  private static final int[] NONE = new int[REGION_WORDS];
  private static final int[] ALL = Arrays.stream(NONE).map(word -> -1).toArray();

  /** The words of each region. They are replaced and never changed, so copies share them. */
  private int @Nullable [][] regions;

  GrainBits copy() {
    GrainBits copy = new GrainBits();
    copy.regions = regions == null ? null : regions.clone();
    return copy;
  }

  int get(int word) {
    return regions == null ? 0 : regions[word / REGION_WORDS][word % REGION_WORDS];
  }

  void set(int word, int bits) {
    if (get(word) == bits) {
      return;
    }
    if (regions == null) {
      regions = new int[ResyncBitmapSegment.REGIONS][];
      Arrays.fill(regions, NONE);
    }
    int[] words = regions[word / REGION_WORDS].clone();
    words[word % REGION_WORDS] = bits;
    regions[word / REGION_WORDS] = Arrays.equals(words, ALL) ? ALL : words;
  }

  /** Returns a new set of the grains that both have. */
  GrainBits within(GrainBits other) {
    GrainBits both = new GrainBits();
    for (int word = 0; word < GrainPage.WORDS && regions != null; word++) {
      both.set(word, get(word) & other.get(word));
    }
    return both;
  }

  int countIn(int region) {
    int count = 0;
    for (int word = region * REGION_WORDS; word < (region + 1) * REGION_WORDS; word++) {
      count += Integer.bitCount(get(word));
    }
    return count;
  }

  /** The regions with at least this many marked grains; the number must be positive. */
  long regionsWith(int grains) {
    long found = 0;
    for (int region = 0; region < ResyncBitmapSegment.REGIONS && regions != null; region++) {
      found |= countIn(region) >= grains ? 1L << region : 0;
    }
    return found;
  }
}
