package io.sandrift.server.store.health;

import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.store.file.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a slow disk from a hung one during long syncs. A sync may take half a minute, but a
 * working disk still accepts a write meanwhile. So this writes one byte periodically, as long as
 * syncs are in progress.
 */
public final class WriteProbe implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(WriteProbe.class);

  private final FileLayer layer;
  private final Path path;
  private final DiskHangDetector watch;
  private final Worker thread = new Worker("store-probe");
  private final OnDemandTask probes = thread.whileNeeded(Duration.ofMillis(250), this::probe);

  public WriteProbe(FileLayer layer, Path path, DiskHangDetector watch) {
    this.layer = layer;
    this.path = path;
    this.watch = watch;
  }

  /** Probes until no sync is in progress. */
  public void wake() {
    probes.wake();
  }

  private boolean probe() {
    if (!watch.syncs.isBusy()) {
      return false;
    }
    watch.writes.begin();
    try (FileLayer.ExtentFile file = layer.open(path)) {
      file.write(ByteBuffer.allocate(1), 0);
    } catch (IOException e) {
      LOG.debug("{} can't be written: {}", path, e.toString());
    } finally {
      watch.writes.end();
    }
    return true;
  }

  @Override
  public void close() {
    thread.close();
  }
}
