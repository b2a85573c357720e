package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.task.Worker;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Answers queries for snapshots' changed ranges and space usage from this server's index, for the
 * partitions of which it is primary. Blocks on the disk.
 */
final class SnapshotIndexQueries {

  static final Topic<AskChanges, ChangedRanges> CHANGES =
      Topic.json("lineage.changes", AskChanges.class, ChangedRanges.class);
  static final Topic<Share, Usage> USAGE = Topic.json("lineage.usage", Share.class, Usage.class);

  /** The number of a volume's bytes that one step scans; its ranges fit into one answer. */
  private static final long STEP_BYTES = 256L << 20;

  private static final long FIRST_SEARCH_UNITS = 1024;
  private static final Duration PAGE_TIME = Duration.ofSeconds(2);
  static final int PAGE_RANGES = 40_000;

  /**
   * @param version the lineage's version that the caller knows
   */
  record Share(UUID lineage, int version, List<Integer> partitions) {}

  /**
   * @param since a point's number; null for all that {@code to} holds
   * @param enough the number of ranges after which the page ends
   */
  record AskChanges(Share share, @Nullable Long since, long to, long offset, int enough) {}

  record Usage(Map<Long, ViewUsage> byView) {}

  private final LocalLineageAccess lineages;

  SnapshotIndexQueries(LocalLineageAccess lineages) {
    this.lineages = lineages;
  }

  /**
   * @param rpc whose threads may block
   * @param counting counts sizes, so that a backup's requests never wait for that
   */
  void serve(PeerRpc rpc, Worker counting) {
    SnapshotSizeCache sizes = new SnapshotSizeCache(counting, this::usage, System::nanoTime);
    rpc.serve(CHANGES, (from, ask) -> CompletableFuture.completedFuture(changes(ask)));
    rpc.serve(USAGE, (from, share) -> sizes.of(share));
  }

  private Usage usage(Share share) {
    Map<Long, View> views = views(share);
    Map<Long, ViewUsage> totals = new TreeMap<>();
    survey(share, (store, units) -> store.usage(views, units))
        .forEach(its -> its.forEach((view, usage) -> totals.merge(view, usage, ViewUsage::plus)));
    return new Usage(totals);
  }

  /** Refuses if a disk with one of the partitions is away: an answer without it would be wrong. */
  private <T> List<T> survey(Share share, BiFunction<LineageStore, LongPredicate, T> question) {
    try {
      return lineages
          .extents(new VolumeId(share.lineage()))
          .queryLocations(share.partitions(), question);
    } catch (UncheckedIOException e) {
      throw refusal(String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
    }
  }

  private ChangedRanges changes(AskChanges ask) {
    Map<Long, View> views = views(ask.share());
    requireBoth(ask, views);
    ChangedRanges page =
        page(
            ask,
            ask.since() == null ? null : views.get(ask.since()),
            Objects.requireNonNull(views.get(ask.to())));
    // A view that was deleted meanwhile may have lost layers.
    requireBoth(ask, views(ask.share()));
    return page;
  }

  private ChangedRanges page(AskChanges ask, @Nullable View since, View to) {
    VolumeId id = new VolumeId(ask.share().lineage());
    int unitBytes = lineages.get(id).layout().unitBytes();

    long deadline = System.nanoTime() + PAGE_TIME.toNanos();
    List<ChangedRanges.Range> ranges = new ArrayList<>();
    for (long unit = nextToScan(ask, ask.offset() / unitBytes); unit >= 0; ) {
      long end = unit + STEP_BYTES / unitBytes;
      long first = unit;
      survey(
          ask.share(),
          (store, units) -> {
            store.changes(
                since,
                to,
                first,
                end,
                units,
                (offset, length, isZero) ->
                    ranges.add(new ChangedRanges.Range(offset, length, isZero)));
            return true;
          });
      if (ranges.size() >= Math.min(ask.enough(), PAGE_RANGES)
          || System.nanoTime() - deadline > 0) {
        ranges.sort(Comparator.comparingLong(ChangedRanges.Range::offset));
        return new ChangedRanges(ranges, end * unitBytes);
      }
      unit = nextToScan(ask, end);
    }
    ranges.sort(Comparator.comparingLong(ChangedRanges.Range::offset));
    return new ChangedRanges(ranges, -1);
  }

  /** The first stripe unit, starting at this one, that may have changed on any disk, or -1. */
  private long nextToScan(AskChanges ask, long from) {
    long unit = nextAllocated(ask.share(), from);
    // The range doubles. Without an end, a disk would cross all its deleted records in every step.
    for (long range = FIRST_SEARCH_UNITS; unit >= 0 && ask.since() != null; range *= 2) {
      long first = unit;
      long end = first + range;
      long layered = lowest(ask.share(), store -> store.nextLayered(first, end));
      if (layered >= 0) {
        return layered;
      }
      unit = nextAllocated(ask.share(), end);
    }
    return unit;
  }

  private long nextAllocated(Share share, long from) {
    return lowest(share, store -> store.nextAllocated(from));
  }

  /** The lowest stripe unit that any disk finds, or -1. */
  private long lowest(Share share, ToLongFunction<LineageStore> search) {
    return survey(share, (store, units) -> search.applyAsLong(store)).stream()
        .filter(unit -> unit >= 0)
        .min(Long::compare)
        .orElse(-1L);
  }

  private static void requireBoth(AskChanges ask, Map<Long, View> views) {
    if (!views.containsKey(ask.to()) || (ask.since() != null && !views.containsKey(ask.since()))) {
      throw refusal("the snapshot was deleted");
    }
  }

  private Map<Long, View> views(Share share) {
    LineageGates owned = lineages.get(new VolumeId(share.lineage())).gates();
    if (!share.partitions().stream().allMatch(owned::owns)) {
      throw refusal("partitions are changing their servers");
    }
    SnapshotGate gate = owned.snapshotGate();
    if (gate.lineage().version() < share.version()) {
      RetryableSnapshotException.await(
          gate.refresh().orTimeout(PAGE_TIME.toMillis(), TimeUnit.MILLISECONDS));
    }
    return gate.lineage().views();
  }

  private static PeerException refusal(String why) {
    return new PeerException(PeerException.Reason.REFUSED, why);
  }
}
