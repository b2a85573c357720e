package io.sandrift.server.hosting.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Decides whether a lineage (a volume with its snapshots and clones) may have acknowledged writes
 * that aren't durable, and thus whether a power cut counts as a loss of data. Safe for all threads;
 * nothing here blocks.
 *
 * <p>A server's {@link CacheMarker} sets a mark (a dirty flag in ZooKeeper) on a volume before a
 * write is acknowledged from the cache, and removes the mark after a flush. No flush succeeds
 * before a loss has been recorded.
 *
 * <p>Marks can be missing, as after a recovery of the catalog. So if a volume's mode allows
 * caching, the absence of marks counts only if the lineage {@linkplain CacheMarks#wasFlushed was
 * flushed} since.
 */
public final class CachedWrites {

  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  private final CacheMarks marks;
  private final Timer timer;
  private final ServerId self;

  public CachedWrites(CacheMarks marks, Timer timer, ServerId self) {
    this.marks = marks;
    this.timer = timer;
    this.self = self;
  }

  /**
   * Whether cached writes may exist. Never fails: the result is true if ZooKeeper doesn't answer.
   *
   * @param volumes all volumes of one lineage
   */
  public CompletableFuture<Boolean> mayExist(List<Volume> volumes) {
    // The servers' own copies and restores flush only now and then, in every mode.
    if (volumes.isEmpty() || volumes.stream().anyMatch(Volume::isBeingCopied)) {
      return completedFuture(true);
    }
    CompletableFuture<Boolean> answer =
        marks
            .catchUp()
            .thenCompose(
                current ->
                    volumes.stream()
                        .map(this::isMarkedOrRestored)
                        .reduce(
                            mayBeUnmarked(volumes), (a, b) -> a.thenCombine(b, Boolean::logicalOr)))
            .exceptionally(unknown -> true);
    timer
        .after(ANSWER_TIMEOUT)
        .thenRun(() -> answer.complete(true))
        .exceptionally(FaultHandler::endOfChain);
    return answer;
  }

  private CompletableFuture<Boolean> isMarkedOrRestored(Volume volume) {
    return marks
        .of(volume)
        .thenCombine(
            marks.isBeingRestored(volume), (all, isRestored) -> !all.isEmpty() || isRestored);
  }

  private CompletableFuture<Boolean> mayBeUnmarked(List<Volume> volumes) {
    if (volumes.stream().allMatch(each -> CacheMode.of(each.live()) == CacheMode.WRITE_THROUGH)) {
      return completedFuture(false);
    }
    return marks.wasFlushed(volumes.get(0).lineage()).thenApply(was -> !was);
  }

  /**
   * Creates the marker for a volume that this server has opened.
   *
   * @param mode gives the cache mode as it is now; empty once the volume is closed here
   * @param flush flushes the whole lineage
   */
  public CacheMarker marker(
      Volume volume,
      Supplier<Optional<CacheMode>> mode,
      Supplier<CompletableFuture<IoStatus>> flush) {
    return new CacheMarker(marks, timer, self, volume, mode, flush);
  }
}
