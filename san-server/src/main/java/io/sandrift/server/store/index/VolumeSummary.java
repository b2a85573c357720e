package io.sandrift.server.store.index;

import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;

/**
 * The summary of one volume's records in a store's index: the total size of its allocated space,
 * whether it may have snapshot layers, and a bitmap of the stripe units that have records. It is
 * part of the {@link IndexSummary}, which saves a start from reading all records. Any thread may
 * read it; an {@link IndexBatch} changes it.
 */
public final class VolumeSummary {
  /**
   * @param bytes the size of all its slots
   * @param generation the newest that a layer record has named
   * @param hasLayers false if it surely has no layer record
   * @param savings of its compressed units; stored only if there are any
   */
  public record Totals(long bytes, long generation, boolean hasLayers, Savings savings) {
    static final Totals NONE = new Totals(0, FlushGenerations.NONE, false, Savings.NONE);

    static Totals decode(ByteBuffer value) {
      return new Totals(
          value.getLong(),
          value.getLong(),
          value.get() != 0,
          value.hasRemaining() ? new Savings(value.getLong(), value.getLong()) : Savings.NONE);
    }

    byte[] encode() {
      ByteBuffer value = ByteBuffer.allocate((savings.isAny() ? 4 : 2) * Long.BYTES + 1);
      value.putLong(bytes).putLong(generation).put((byte) (hasLayers ? 1 : 0));
      if (savings.isAny()) {
        value.putLong(savings.plainBytes()).putLong(savings.storedBytes());
      }
      return value.array();
    }

    Totals plus(long moreBytes) {
      return new Totals(bytes + moreBytes, generation, hasLayers, savings);
    }

    Totals plus(Savings more) {
      return new Totals(bytes, generation, hasLayers, savings.plus(more));
    }

    Totals minus(Savings less) {
      return new Totals(bytes, generation, hasLayers, savings.minus(less));
    }

    Totals with(Layer layer) {
      return new Totals(bytes, Math.max(generation, layer.generation()), true, savings);
    }
  }

  private final VolumeId id;
  private final int unitBytes;
  private final StoredBitmap units;
  private volatile Totals totals = Totals.NONE;

  VolumeSummary(VolumeId id, int unitBytes) {
    this.id = id;
    this.unitBytes = unitBytes;
    this.units = new StoredBitmap(IndexKeys.of(IndexKeys.UNITS, id));
  }

  public VolumeId id() {
    return id;
  }

  public int unitBytes() {
    return unitBytes;
  }

  int grains() {
    return unitBytes / BlockMasks.GRAIN_BYTES;
  }

  /** A unit is set from its first record until it is erased. */
  public StoredBitmap units() {
    return units;
  }

  public Totals totals() {
    return totals;
  }

  void setTotals(Totals totals) {
    this.totals = totals;
  }

  /** Whether this summary covers everything found in the records. */
  boolean covers(VolumeSummary counted) {
    return totals.bytes == counted.totals.bytes
        && totals.savings.equals(counted.totals.savings)
        && totals.generation >= counted.totals.generation
        && (totals.hasLayers || !counted.totals.hasLayers)
        && units.containsAll(counted.units);
  }
}
