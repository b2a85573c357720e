package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.ObjectId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The set of backup objects that garbage collection has marked as in use, stored as fingerprints of
 * eight bytes. A false positive only keeps some garbage. The set covers a range of the hashes'
 * first bytes, which shrinks when it is full. Used by one thread.
 */
final class LiveObjects {

  static final int END = 256;

  private final int first;
  private final int most;
  private int end = END;
  private long[] fingerprints = new long[1024];
  private int size;
  private boolean isSorted;

  LiveObjects(int first, int most) {
    this.first = first;
    this.most = most;
  }

  void add(ObjectId object) {
    while (size >= most && end - first > 1) {
      end -= Math.max(1, (end - first) / 4);
      int kept = 0;
      for (int i = 0; i < size; i++) {
        if (covers(fingerprints[i])) {
          fingerprints[kept++] = fingerprints[i];
        }
      }
      size = kept;
    }
    long fingerprint = fingerprint(object);
    if (covers(fingerprint)) {
      if (size == fingerprints.length) {
        fingerprints = Arrays.copyOf(fingerprints, 2 * size);
      }
      fingerprints[size++] = fingerprint;
    }
    isSorted = false;
  }

  private boolean covers(long fingerprint) {
    return (fingerprint >>> 56) >= first && (fingerprint >>> 56) < end;
  }

  /** The first byte after the range. */
  int end() {
    return end;
  }

  /** The beginnings of the names in the range. */
  List<String> prefixes() {
    return end - first == END
        ? List.of(ObjectId.DIRECTORY)
        : IntStream.range(first, end)
            .mapToObj(each -> ObjectId.DIRECTORY + HexFormat.of().toHexDigits((byte) each))
            .toList();
  }

  boolean mayContain(ObjectId object) {
    if (!isSorted) {
      Arrays.sort(fingerprints, 0, size);
      isSorted = true;
    }
    return Arrays.binarySearch(fingerprints, 0, size, fingerprint(object)) >= 0;
  }

  private static long fingerprint(ObjectId object) {
    return HexFormat.fromHexDigitsToLong(object.hash(), 0, 16) ^ (object.generation() << 8 >>> 8);
  }
}
