package io.sandrift.server.store.slot;

import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The slot pools of one store, one for each slot size in use. Safe for all threads. */
public final class SlotPools {

  private final ChecksummedFileOpener opener;
  private final Writeback writeback;
  private final Path directory;
  private final Consumer<SlotPool> onNewPool;

  /** Guarded by this. */
  private final Map<Integer, SlotPool> bySlotSize = new HashMap<>();

  public SlotPools(
      ChecksummedFileOpener opener,
      Writeback writeback,
      Path directory,
      Consumer<SlotPool> onNewPool) {
    this.opener = opener;
    this.writeback = writeback;
    this.directory = directory;
    this.onNewPool = onNewPool;
  }

  /** Made on first use. */
  public synchronized SlotPool of(int slotBytes) {
    return bySlotSize.computeIfAbsent(
        slotBytes,
        bytes -> {
          SlotPool pool = new SlotPool(opener, writeback, directory, bytes);
          onNewPool.accept(pool);
          return pool;
        });
  }

  public synchronized List<SlotPool> all() {
    return List.copyOf(bySlotSize.values());
  }
}
