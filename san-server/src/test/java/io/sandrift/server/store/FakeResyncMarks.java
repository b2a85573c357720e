package io.sandrift.server.store;

import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.logged.StoreLog;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A fake of the resync marks that the replicas' metadata store keeps for a store's write log. */
final class FakeResyncMarks implements StoreLog.Marks {
  final List<LogRecord.Grains> restored = new CopyOnWriteArrayList<>();
  volatile boolean isFull;

  @Override
  public void restore(VolumeId lineage, LogRecord.Grains grains) {
    restored.add(grains);
  }

  @Override
  public void save() throws IOException {
    if (isFull) {
      throw new IOException("No space left on device");
    }
  }
}
