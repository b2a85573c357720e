package io.sandrift.server.store.space;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.file.Threads;
import io.sandrift.server.store.index.Lineages;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.slot.SlotPools;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves how much disk space each volume uses in a store (its {@link VolumeSpace}), and restores or
 * recounts that at the next start.
 *
 * <p>After a clean shutdown, the saved totals are exact. After a crash of the process, a thread
 * recounts them from the bitmap of written blocks of each volume's slots (its allocations in the
 * store's data files). After a power cut, or a run of another version, that bitmap may be wrong, so
 * the thread first asks the file system where the files have holes. It reads no data, and the store
 * serves requests meanwhile, with the saved totals as estimates.
 *
 * <pre>
 *   used   format (4), state (4), volumes (4); for each: id (16), slot bytes (8), written bytes (8);
 *          CRC32C (4)
 * </pre>
 *
 * <p>While the count is an estimate, {@code store.capacity} refuses no write; {@code store.reserve}
 * always holds.
 */
public final class SpaceCounter {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceCounter.class);

  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = 3 * Integer.BYTES;
  private static final int VOLUME_BYTES = 4 * Long.BYTES;
  private static final int MAX_FILE_BYTES = 64 << 20;

  /** What a start can rely on. */
  private enum Trusted {
    NOTHING(0),
    BITS(1),
    BITS_AND_SUMS(2);

    final int code;

    Trusted(int code) {
      this.code = code;
    }

    static Trusted of(int code) {
      return Stream.of(values()).filter(each -> each.code == code).findAny().orElse(NOTHING);
    }
  }

  /** Slots of this size in all are counted in a moment, before the store starts. */
  private static final long SMALL_BYTES = 256 << 20;

  /** A volume whose space is counted. */
  public interface Volume {
    VolumeId id();

    VolumeSpace space();

    /** Adds each of its slots to its space, unless that is done. Blocks. */
    void countSlots(BooleanSupplier shouldContinue) throws RocksDBException;
  }

  private record Saved(long slotBytes, long writtenBytes) {}

  private final SlotPools pools;
  private final StoreSpace space;
  private final boolean hasLostPower;
  private final FileLayer layer;
  private final Path path;
  private final Lineages<Volume> volumes;
  private final Thread thread = new Thread(this::count, "store-count");
  private volatile Trusted state = Trusted.NOTHING;
  private volatile boolean areTotalsExact;
  private volatile boolean isClosed;

  public SpaceCounter(
      SlotPools pools,
      StoreSpace space,
      boolean hasLostPower,
      FileLayer layer,
      Path path,
      Lineages<Volume> volumes) {
    this.pools = pools;
    this.space = space;
    this.hasLostPower = hasLostPower;
    this.layer = layer;
    this.path = path;
    this.volumes = volumes;
    thread.setDaemon(true);
  }

  /**
   * Before the first request, and before the store forgets that it has lost power.
   *
   * @param owned the slots that have an owner
   */
  public void begin(Map<SlotPool, BitSet> owned) {
    Map<VolumeId, Saved> saved = new HashMap<>();
    Trusted found = load(saved);
    boolean isUnchanged = true;
    for (Volume volume : volumes.all()) {
      Saved its = saved.getOrDefault(volume.id(), new Saved(0, 0));
      isUnchanged &= its.slotBytes() == volume.space().slotBytes();
      long slotBytes = Math.max(its.slotBytes(), volume.space().slotBytes());
      // Never more than the last count: a disk that seemed fuller could have its trash purged.
      volume.space().estimate((double) its.writtenBytes() / Math.max(1, slotBytes));
    }
    // Slots that have changed after an orderly end show that another version has run.
    boolean isOutdated = hasLostPower || (found == Trusted.BITS_AND_SUMS && !isUnchanged);
    state = isOutdated || found == Trusted.NOTHING ? Trusted.NOTHING : Trusted.BITS;
    if (found == Trusted.BITS_AND_SUMS && !isOutdated) {
      for (Volume volume : volumes.all()) {
        volume.space().setExact(saved.getOrDefault(volume.id(), new Saved(0, 0)).writtenBytes());
      }
      areTotalsExact = true;
    } else {
      owned.forEach(SlotPool::setUncounted);
      space.setEstimated(true);
    }
    save();
  }

  /** Counts what has to be counted. */
  public void start() {
    if (!areTotalsExact && slotBytes() <= SMALL_BYTES) {
      count();
    } else if (!areTotalsExact) {
      thread.start();
    }
  }

  private long slotBytes() {
    return volumes.all().stream().mapToLong(volume -> volume.space().slotBytes()).sum();
  }

  private void count() {
    try {
      if (state == Trusted.NOTHING) {
        for (SlotPool pool : pools.all()) {
          for (int file = 0; file < pool.fileLimit() && !isClosed; file++) {
            pool.measure(file);
          }
        }
        state = isClosed ? Trusted.NOTHING : Trusted.BITS;
        save();
      }
      for (Volume volume : volumes.all()) {
        if (!isClosed && !volume.space().isCounted()) {
          volume.countSlots(() -> !isClosed);
        }
      }
      areTotalsExact = !isClosed;
    } catch (IOException | UncheckedIOException | RocksDBException | IllegalArgumentException e) {
      LOG.warn(
          "the space in {} is only estimated until a restart; check the disk", path.getParent(), e);
    } finally {
      space.setEstimated(false);
    }
  }

  /** Keeps the estimates fresh that a start after a crash begins with. */
  public void save() {
    save(trusted(state), false);
  }

  /** To be called when nobody writes any more, and before the slots' files are closed. */
  public void close() {
    isClosed = true;
    Threads.join(thread);
    Trusted end = state == Trusted.BITS && areTotalsExact ? Trusted.BITS_AND_SUMS : state;
    try {
      for (SlotPool pool : pools.all()) {
        pool.syncWrittenBlocks();
      }
    } catch (IOException e) {
      LOG.debug("the space is counted anew at the next start", e);
      end = Trusted.NOTHING;
    }
    save(trusted(end), true);
  }

  private Trusted trusted(Trusted ifBitsAreRight) {
    return pools.all().stream().anyMatch(SlotPool::hasLostWrittenBlocks)
        ? Trusted.NOTHING
        : ifBitsAreRight;
  }

  private void save(Trusted trusted, boolean isDurable) {
    List<Volume> all = volumes.all();
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + all.size() * VOLUME_BYTES + Integer.BYTES);
    bytes.putInt(FORMAT).putInt(trusted.code).putInt(all.size());
    for (Volume volume : all) {
      UUID id = volume.id().value();
      bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
      bytes.putLong(volume.space().slotBytes()).putLong(volume.space().writtenBytes());
    }
    bytes.putInt(crc(bytes, bytes.position()));
    try (ExtentFile file = layer.open(path)) {
      file.write(bytes.flip(), 0);
      if (isDurable) {
        file.sync();
      }
    } catch (IOException e) {
      LOG.debug("{} can't be written", path, e);
    }
  }

  private Trusted load(Map<VolumeId, Saved> saved) {
    ByteBuffer bytes;
    try (ExtentFile file = layer.open(path)) {
      bytes = ByteBuffer.allocate((int) Math.min(MAX_FILE_BYTES, file.size()) + HEADER_BYTES);
      file.read(bytes, 0);
    } catch (IOException e) {
      LOG.debug("{} can't be read", path, e);
      return Trusted.NOTHING;
    }
    int format = bytes.flip().getInt();
    Trusted trusted = Trusted.of(bytes.getInt());
    long end = HEADER_BYTES + Integer.toUnsignedLong(bytes.getInt()) * VOLUME_BYTES;
    if (format != FORMAT
        || end + Integer.BYTES > bytes.limit()
        || bytes.getInt((int) end) != crc(bytes, (int) end)) {
      return Trusted.NOTHING;
    }
    while (bytes.position() < end) {
      VolumeId id = new VolumeId(new UUID(bytes.getLong(), bytes.getLong()));
      saved.put(id, new Saved(bytes.getLong(), bytes.getLong()));
    }
    return trusted;
  }

  private static int crc(ByteBuffer bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, length));
    return (int) crc.getValue();
  }
}
