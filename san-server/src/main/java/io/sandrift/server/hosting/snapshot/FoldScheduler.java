package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.FoldRules;
import io.sandrift.volume.lineage.LineageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the background merging (folding) of the obsolete branches that rollbacks and deleted
 * clones leave in a volume's snapshot tree, and retries it with exponential backoff. To divide the
 * work among the servers, it handles only the trees (lineages) whose first partition has its
 * primary at this server. One run is active at a time.
 */
final class FoldScheduler {

  private static final Logger LOG = LoggerFactory.getLogger(FoldScheduler.class);

  /** Doubles with each failure. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  private record Retry(long atNanos, long pauseNanos) {}

  private final ServerId self;
  private final KnownLineages known;
  private final Consumer<VolumeId> fold;
  private final Set<VolumeId> changed = ConcurrentHashMap.newKeySet();
  private final Map<VolumeId, Retry> waiting = new HashMap<>();

  FoldScheduler(ServerId self, KnownLineages known, Consumer<VolumeId> fold) {
    this.self = self;
    this.known = known;
    this.fold = fold;
  }

  /** On any thread. */
  void changed(VolumeId id) {
    changed.add(id);
  }

  /** Returns whether another round is needed. */
  boolean runOnce() {
    for (VolumeId id : Set.copyOf(changed)) {
      changed.remove(id);
      waiting.putIfAbsent(id, new Retry(System.nanoTime(), FIRST_PAUSE.toNanos()));
    }
    Map.copyOf(waiting).forEach(this::check);
    return !waiting.isEmpty();
  }

  private void check(VolumeId id, Retry retry) {
    if (System.nanoTime() - retry.atNanos() < 0) {
      return;
    }
    try {
      if (known.find(id).filter(this::isOursToFold).isPresent()) {
        fold.accept(id);
      }
      waiting.remove(id);
    } catch (RetryableSnapshotException | LineageException | CatalogException e) {
      LOG.debug("The old branches of lineage {} are folded later: {}", id, e.getMessage());
      waiting.put(
          id,
          new Retry(
              System.nanoTime() + retry.pauseNanos(),
              Math.min(2 * retry.pauseNanos(), LONGEST_PAUSE.toNanos())));
    }
  }

  private boolean isOursToFold(KnownLineage lineage) {
    return !FoldRules.foldable(lineage.lineage()).isEmpty()
        && lineage.map().unpack().entry(0).primary().equals(self);
  }
}
