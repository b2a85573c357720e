package io.sandrift.acceptance.failures;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the versions that each sector of a volume may hold. All sessions read and change all
 * sectors, but a sector has one change in flight at a time, so its versions have an order. A read
 * must show no older version than was acknowledged, or read, before it began. Safe for all threads.
 */
final class SectorVersions {

  static final int BYTES = 512;

  /** A write or an unmap that has begun. */
  record Change(int first, int count, int version, ByteBuffer data) {}

  /** A read that has begun, with the oldest version that each of its sectors may show. */
  record Read(int first, int[] oldest, ByteBuffer data) {}

  private final String volume;
  private final long salt;
  private final int[] begun;
  private final int[] visible;
  private final int[] acknowledged;
  private final int[] durable;
  private final int[] lastUnmap;
  private final BitSet changing = new BitSet();
  private int lastVersion;

  /**
   * All sectors start as zeros.
   *
   * @param salt distinguishes this volume's bytes from other volumes' bytes
   */
  SectorVersions(String volume, int count, long salt) {
    this.volume = volume;
    this.salt = salt;
    begun = new int[count];
    visible = new int[count];
    acknowledged = new int[count];
    durable = new int[count];
    lastUnmap = new int[count];
  }

  String volume() {
    return volume;
  }

  /** Returns null if one of the sectors is being changed. */
  synchronized @Nullable Change beginChange(int first, int count, boolean isUnmap) {
    int end = first + count;
    if (!changing.get(first, end).isEmpty()) {
      return null;
    }
    int version = ++lastVersion;
    changing.set(first, end);
    Arrays.fill(begun, first, end, version);
    ByteBuffer data = ByteBuffer.allocate(count * BYTES);
    for (int sector = first; sector < end; sector++) {
      if (isUnmap) {
        lastUnmap[sector] = version;
      } else {
        data.put(stamp(sector, version));
      }
    }
    return new Change(first, count, version, data.clear());
  }

  synchronized void endChange(Change change, boolean isDurable) {
    int end = change.first() + change.count();
    changing.clear(change.first(), end);
    Arrays.fill(visible, change.first(), end, change.version());
    Arrays.fill(acknowledged, change.first(), end, change.version());
    if (isDurable) {
      Arrays.fill(durable, change.first(), end, change.version());
    }
  }

  /** Returns the versions that the flush covers. */
  synchronized int[] beginFlush() {
    return acknowledged.clone();
  }

  synchronized void endFlush(int[] covered) {
    Arrays.setAll(durable, sector -> Math.max(durable[sector], covered[sector]));
  }

  /** From now on, reads need show only the durable versions. */
  synchronized void losePower() {
    System.arraycopy(durable, 0, visible, 0, durable.length);
  }

  synchronized Read beginRead(int first, int count) {
    return new Read(
        first,
        Arrays.copyOfRange(visible, first, first + count),
        ByteBuffer.allocate(count * BYTES));
  }

  /** Throws if the read shows lost, stale or foreign bytes. */
  synchronized void endRead(Read read) {
    for (int i = 0; i < read.oldest().length; i++) {
      check(read.first() + i, read.oldest()[i], read.data().slice(i * BYTES, BYTES));
    }
  }

  private void check(int sector, int oldest, ByteBuffer found) {
    int version = found.getInt(0);
    if (version > begun[sector] || !found.equals(stamp(sector, version))) {
      throw wrong(sector, oldest, "foreign bytes");
    }
    if (version == 0 && lastUnmap[sector] < oldest) {
      throw wrong(sector, oldest, "zeros");
    }
    if (version != 0 && version < oldest) {
      throw wrong(sector, oldest, "stale version " + version);
    }
    visible[sector] = Math.max(visible[sector], version);
  }

  private AssertionError wrong(int sector, int oldest, String found) {
    return new AssertionError(
        "sector %d of %s has %s, expected version %d to %d"
            .formatted(sector, volume, found, oldest, begun[sector]));
  }

  /** Version 0 is zeros. */
  private ByteBuffer stamp(int sector, int version) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    while (version != 0 && bytes.hasRemaining()) {
      bytes.putInt(version).putInt(sector).putLong(salt + bytes.position());
    }
    return bytes.clear();
  }
}
