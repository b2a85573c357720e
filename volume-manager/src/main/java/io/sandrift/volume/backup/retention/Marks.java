package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.ObjectId;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A set of objects, in eight bytes for each. It may claim to hold an object that wasn't added,
 * which only spares garbage. Used by one thread.
 */
final class Marks {

  private long[] fingerprints = new long[1024];
  private int size;
  private boolean isSorted;

  void add(ObjectId object) {
    if (size == fingerprints.length) {
      fingerprints = Arrays.copyOf(fingerprints, 2 * size);
    }
    fingerprints[size++] = fingerprint(object);
    isSorted = false;
  }

  int size() {
    return size;
  }

  boolean mayContain(ObjectId object) {
    if (!isSorted) {
      Arrays.sort(fingerprints, 0, size);
      isSorted = true;
    }
    return Arrays.binarySearch(fingerprints, 0, size, fingerprint(object)) >= 0;
  }

  private static long fingerprint(ObjectId object) {
    return HexFormat.fromHexDigitsToLong(object.hash(), 48, 64) ^ object.generation();
  }
}
