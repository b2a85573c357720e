package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.lineage.Lineage;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a check for each lineage that changes, on {@code lineage-copies}, and repeats it until it
 * succeeds. Changes that come while one waits share it. Safe for all threads.
 */
final class Rechecks implements VolumeListener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Rechecks.class);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(30);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

  private final Consumer<VolumeId> check;
  private final Set<VolumeId> waiting = ConcurrentHashMap.newKeySet();
  private final Set<VolumeId> failed = ConcurrentHashMap.newKeySet();
  private final Worker thread = new Worker("lineage-copies");

  Rechecks(Consumer<VolumeId> check) {
    this.check = check;
  }

  void add(VolumeId lineage) {
    if (waiting.add(lineage)) {
      thread.execute(() -> run(lineage));
    }
  }

  /** Waits for the end of a cut, whose held writes shouldn't compete with a sync. */
  void changed(Lineage lineage) {
    if (lineage.beingTaken().isEmpty()) {
      add(lineage.id());
    }
  }

  @Override
  public void changed(Volume before, Volume now) {
    if (now.sizeBytes() != before.sizeBytes() || now.version() < before.version()) {
      add(now.lineage());
    }
  }

  /** A new clone changes its lineage, too. */
  @Override
  public void added(Volume volume) {}

  @Override
  public void removed(Volume volume) {
    add(volume.lineage());
  }

  private void run(VolumeId lineage) {
    waiting.remove(lineage);
    try {
      check.accept(lineage);
    } catch (RuntimeException e) {
      if (failed.add(lineage)) {
        log.warn("The copy of lineage {} is renewed later: {}", lineage, e.toString());
        thread.after(
            RETRY_AFTER,
            () -> {
              failed.remove(lineage);
              add(lineage);
            });
      }
    }
  }

  /** Gives the waiting checks a moment to end. */
  @Override
  public void close() {
    thread.finish();
    if (!thread.awaitEnd(CLOSE_LIMIT)) {
      thread.close();
    }
  }
}
