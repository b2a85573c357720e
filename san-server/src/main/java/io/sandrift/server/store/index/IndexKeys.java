package io.sandrift.server.store.index;

import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Encodes and decodes the RocksDB keys of the {@link ExtentIndex}, which has these records:
 *
 * <pre>
 * 'v' volume (16)                                → slot size (4)   a volume of this store
 * 'e' volume (16) unit (8)                       → slot (8)        an extent
 * 'x' volume (16) unit (8) branch (8) number (8) → a layer: see {@link LayerCodec}
 * 'z' volume (16) slot (8)                       → a compressed extent: see {@link FramesRecord}
 * 'g' volume (16)                                → generation (8)  the last that was synced
 * 'k' volume (16)                                → number (8)      the newest sealed point
 * 'f' file name                                  → length (8)      at the file's last sync
 * 's'                                            → number (8)      see {@link IndexDatabase}
 *
 * The {@link IndexSummary}:
 * 'a' volume (16)                                → bytes (8) generation (8) has layers (1),
 *                                                  and any {@link Savings} (16)
 * 'b' volume (16) page (8)                       → bitmap of the units that have records
 * 'c' slot size (4) page (8)                     → bitmap of the slots that have an owner
 * 'd' slot size (4) page (8)                     → bitmap of the slots that are compressed
 * </pre>
 */
public final class IndexKeys {
  static final byte VOLUME = 'v';
  static final byte EXTENT = 'e';
  static final byte LAYER = 'x';
  static final byte FRAMES = 'z';
  static final byte GENERATION = 'g';
  static final byte SEAL = 'k';
  static final byte FILE = 'f';
  static final byte TOTALS = 'a';
  static final byte UNITS = 'b';
  static final byte SLOTS = 'c';
  static final byte COMPRESSED = 'd';

  static final int LAYER_KEY_BYTES = 41;

  private static final int UNIT_AT = 17;
  private static final int BRANCH_AT = 25;
  private static final int NUMBER_AT = 33;

  interface Reader<E extends Exception> {
    void read(ByteBuffer key, ByteBuffer value) throws E;
  }

  private IndexKeys() {}

  static byte[] of(byte kind, VolumeId volume) {
    return begin(UNIT_AT, kind, volume).array();
  }

  public static byte[] extent(VolumeId volume, long unit) {
    return begin(BRANCH_AT, EXTENT, volume).putLong(unit).array();
  }

  static byte[] layer(VolumeId volume, long unit, LayerKey layer) {
    return begin(LAYER_KEY_BYTES, LAYER, volume)
        .putLong(unit)
        .putLong(layer.branch())
        .putLong(layer.number())
        .array();
  }

  public static byte[] file(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + bytes.length).put(FILE).put(bytes).array();
  }

  static byte[] frames(VolumeId volume, long slot) {
    return begin(BRANCH_AT, FRAMES, volume).putLong(slot).array();
  }

  static long slotOf(ByteBuffer framesKey) {
    return framesKey.getLong(UNIT_AT);
  }

  static byte[] slots(byte kind, int slotBytes) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(kind).putInt(slotBytes).array();
  }

  public static byte[] value(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  static VolumeId volumeOf(ByteBuffer key) {
    return new VolumeId(new UUID(key.getLong(1), key.getLong(9)));
  }

  static long unitOf(ByteBuffer key) {
    return key.getLong(UNIT_AT);
  }

  static LayerKey layerOf(ByteBuffer key) {
    return new LayerKey(key.getLong(BRANCH_AT), key.getLong(NUMBER_AT));
  }

  static String fileOf(ByteBuffer key) {
    return StandardCharsets.UTF_8.decode(key.position(1)).toString();
  }

  static int slotBytesOf(ByteBuffer key) {
    return key.getInt(1);
  }

  static long pageOf(ByteBuffer key) {
    return key.getLong(key.limit() - Long.BYTES);
  }

  /** Whether a range of units is so short that RocksDB is to cache its blocks, unlike a scan's. */
  static boolean isLookup(long first, long end) {
    return end > first && end - first <= UnitPage.UNITS;
  }

  /** Reads all records of a kind, in order. */
  static <E extends Exception> void each(RocksDB entries, byte kind, Reader<E> reader)
      throws RocksDBException, E {
    each(entries, new byte[] {kind}, new byte[] {(byte) (kind + 1)}, false, reader);
  }

  static <E extends Exception> void each(
      RocksDB entries, byte[] first, byte[] end, boolean isLookup, Reader<E> reader)
      throws RocksDBException, E {
    try (Slice bound = new Slice(end);
        ReadOptions options = new ReadOptions().setIterateUpperBound(bound).setFillCache(isLookup);
        RocksIterator records = entries.newIterator(options)) {
      for (records.seek(first); records.isValid(); records.next()) {
        reader.read(ByteBuffer.wrap(records.key()), ByteBuffer.wrap(records.value()));
      }
      // An iterator that fails ends as if there were no more records.
      records.status();
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new RocksDBException("an entry of kind " + (char) first[0] + " is too short");
    }
  }

  private static ByteBuffer begin(int length, byte kind, VolumeId volume) {
    return ByteBuffer.allocate(length)
        .put(kind)
        .putLong(volume.value().getMostSignificantBits())
        .putLong(volume.value().getLeastSignificantBits());
  }
}
