package io.sandrift.server.drives;

import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.rewrite.StoreCompression;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Has stores compress and decompress their stripe units all the time, or leaves them alone. */
final class BusyCompressor {
  private static final Duration COLD_AFTER = Duration.ofMillis(8);

  private final boolean isOn;
  private final AtomicLong changes = new AtomicLong();

  BusyCompressor(boolean isOn) {
    this.isOn = isOn;
  }

  void start(ExtentStore store) {
    if (!isOn) {
      return;
    }
    AtomicReference<Savings> seen = new AtomicReference<>(store.compression().savings());
    store
        .compression()
        .start(
            COLD_AFTER,
            lineage -> {
              Savings now = store.compression().savings();
              changes.addAndGet(seen.getAndSet(now).equals(now) ? 0 : 1);
              return System.nanoTime() / 50_000_000 % 8 == 0
                  ? StoreCompression.Policy.DECOMPRESS
                  : StoreCompression.Policy.COMPRESS;
            });
  }

  /** Gives a store a moment to compress what hosts have written. It may have nothing to do. */
  void awaitColdData(ExtentStore store) {
    for (int i = 0; isOn && i < 20 && !store.compression().savings().isAny(); i++) {
      Machine.pause(COLD_AFTER);
    }
  }

  /** How often the compressed data of a store were seen to have changed. */
  long changes() {
    return changes.get();
  }

  /** How many blocks of a volume may be lost with one block of a drive. */
  int blocksPerBlock() {
    return isOn ? BlockMasks.PER_GRAIN : 1;
  }
}
