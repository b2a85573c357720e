package io.sandrift.server.replication.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.EndListener;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests for one lineage (a volume with its snapshots and clones) to the local disk
 * that holds each partition, and adds up the lineage's space over all those disks. Thread-safe.
 */
public final class DiskRouter implements Stage, ExtentUsage {
  /**
   * The locations at one moment.
   *
   * @param open the locations that exist, by disk
   * @param only the first disk, if it is the location of all partitions
   */
  private record Layout(Locations locations, Map<Integer, Location> open, @Nullable Location only) {
    @Nullable Location of(int partition) {
      return only != null ? only : open.get(locations.diskOf(partition));
    }
  }

  private final ServerId self;
  private final LineageSpec spec;
  private final StripeLayout stripes;
  private final Consumer<VolumeId> onUnplaced;
  private final Set<Integer> suspended = ConcurrentHashMap.newKeySet();
  private volatile Layout layout = new Layout(Locations.NOWHERE, Map.of(), null);
  private volatile PartitionMap map;
  private volatile Runnable listener = () -> {};

  /**
   * @param onUnplaced told when the map places a partition here that has no location yet
   */
  DiskRouter(ServerId self, LineageSpec spec, PartitionMap map, Consumer<VolumeId> onUnplaced) {
    this.self = self;
    this.spec = spec;
    this.stripes = new StripeLayout(spec.stripeUnitBytes(), spec.partitions());
    this.map = map;
    this.onUnplaced = onUnplaced;
  }

  public LineageSpec spec() {
    return spec;
  }

  PartitionMap map() {
    return map;
  }

  public StripeLayout stripes() {
    return stripes;
  }

  Locations locations() {
    return layout.locations();
  }

  Map<Integer, Location> openLocations() {
    return layout.open();
  }

  /** Replaces the locations, and the open disks behind them. */
  void set(Locations locations, Map<Integer, Location> open) {
    Layout now =
        new Layout(
            locations,
            Map.copyOf(open),
            locations.equals(Locations.FIRST_DISK) ? open.get(Disk.FIRST) : null);
    layout = now;
    changed();
  }

  void changed() {
    listener.run();
  }

  /** Tells one listener whenever a location or the state of its disk changes. It must not block. */
  public void onChange(Runnable newListener) {
    listener = newListener;
  }

  /** Applies a newer map. It is called before any gate sees the map. */
  public synchronized void follow(PartitionMap newer) {
    if (newer.version() >= map.version()) {
      map = newer;
      if (layout.locations().uses(Locations.NONE)) {
        onUnplaced.accept(spec.id());
      }
    }
  }

  /** The number of a partition's disk, or one of the constants of {@link Locations}. */
  public int diskOf(int partition) {
    return layout.locations().diskOf(partition);
  }

  /** Null if the partition has no location, or its disk is missing. */
  public @Nullable Location location(int partition) {
    return layout.of(partition);
  }

  /** Whether the partition has a location whose disk is missing or doesn't work. */
  public boolean isLost(int partition) {
    Layout now = layout;
    Location location = now.of(partition);
    return location == null
        ? now.locations().diskOf(partition) != Locations.NONE
        : !location.disk().isWorking();
  }

  /** Whether the partition must have no replica, because its location is about to change. */
  public boolean isSuspended(int partition) {
    return suspended.contains(partition);
  }

  public void setSuspended(Collection<Integer> partitions, boolean isSuspended) {
    if (isSuspended) {
      suspended.addAll(partitions);
    } else {
      suspended.removeAll(partitions);
    }
    changed();
  }

  // ---- Requests for single copies. Replicas use their locations directly.

  @Override
  public void submit(BlockRequest request) {
    Layout now = layout;
    Location only = now.only();
    if (only != null) {
      only.extents().submit(request);
    } else if (request.operation() == BlockRequest.Operation.FLUSH) {
      flush(now, request);
    } else if (request.operation() == BlockRequest.Operation.ALLOCATION) {
      findAllocated(now, request);
    } else {
      toLocation(now, request);
    }
  }

  private void toLocation(Layout now, BlockRequest request) {
    int partition = stripes.partitionOf(request.unit());
    Location location = now.of(partition);
    if (location == null || !location.disk().answers()) {
      request.end(
          now.locations().diskOf(partition) == Locations.NONE
              ? IoStatus.MOVED
              : IoStatus.UNAVAILABLE);
    } else if (location.disk().isFirst()) {
      location.extents().submit(request);
    } else if (request.operation() == BlockRequest.Operation.READ) {
      location.disk().store().health().watch().read(location.extents(), request);
    } else {
      DiskWaits waits = location.disk().store().waits();
      (request.wantsDurability() ? waits.behindSync : waits.write).until(request);
      location.extents().submit(request);
    }
  }

  /**
   * Flushes the disks that hold unreplicated partitions. Replicated partitions are flushed through
   * their replicas.
   */
  private void flush(Layout now, BlockRequest request) {
    PartitionMap placed = map;
    Set<Location> locations = new HashSet<>();
    for (int partition = 0; partition < placed.size(); partition++) {
      Location location = now.of(partition);
      PartitionState entry = placed.entry(partition);
      boolean isOnlyHere = !entry.isReplicated() && entry.primary().equals(self);
      if (location != null
          && (location.disk().isWorking() || (isOnlyHere && location.disk().answers()))) {
        locations.add(location);
      } else if (isOnlyHere && now.locations().diskOf(partition) != Locations.NONE) {
        request.end(IoStatus.UNAVAILABLE);
        return;
      }
    }
    Parts parts = new Parts(request, locations.size());
    for (Location location : locations) {
      BlockRequest part = new BlockRequest(BlockRequest.Operation.FLUSH, 0, 0, 0, parts);
      location.disk().store().waits().behindSync.until(part);
      location.extents().submit(part);
    }
    parts.ended(request, IoStatus.OK);
  }

  /** A unit whose location doesn't answer may have data, so it counts as allocated. */
  private void findAllocated(Layout now, BlockRequest request) {
    BitSet allocated = new BitSet();
    Map<Location, BitSet> asked = new HashMap<>();
    for (int i = 0; i < request.length(); i++) {
      int partition = stripes.partitionOf(request.unit() + i);
      Location location = now.of(partition);
      if (location != null && location.disk().isWorking()) {
        asked.computeIfAbsent(location, first -> new BitSet()).set(i);
      } else if (now.locations().diskOf(partition) != Locations.NONE) {
        allocated.set(i);
      }
    }
    request.setAllocated(allocated);
    // The source of a move is freed once the location has changed.
    request.onEnd(
        (same, status) ->
            same.end(layout.locations().equals(now.locations()) ? status : IoStatus.MOVED));
    Parts parts = new Parts(request, asked.size());
    asked.forEach(
        (location, its) -> {
          BlockRequest part =
              new BlockRequest(
                  BlockRequest.Operation.ALLOCATION,
                  request.unit(),
                  0,
                  request.length(),
                  (answer, status) -> {
                    its.and(answer.allocated());
                    synchronized (allocated) {
                      allocated.or(its);
                    }
                    parts.ended(answer, status);
                  });
          part.setView(request.view());
          location.extents().submit(part);
        });
    parts.ended(request, IoStatus.OK);
  }

  /** Ends a request when all its parts have ended. The caller counts as one more part. */
  private static final class Parts implements EndListener {
    private final BlockRequest request;
    private final AtomicInteger left;
    private volatile IoStatus result = IoStatus.OK;

    Parts(BlockRequest request, int count) {
      this.request = request;
      this.left = new AtomicInteger(count + 1);
    }

    @Override
    public void ended(BlockRequest part, IoStatus status) {
      if (status != IoStatus.OK) {
        result = status;
      }
      if (left.decrementAndGet() == 0) {
        request.end(result);
      }
    }
  }

  // ---- Space, as far as the locations can be reached.

  private ExtentUsage extents() {
    Layout now = layout;
    Map<Integer, LineageStore> stores = new HashMap<>();
    now.open().values().stream()
        .filter(location -> location.disk().isWorking())
        .forEach(location -> stores.put(location.disk().number(), location.extents()));
    return new StoredExtents(spec, now.locations(), stores);
  }

  @Override
  public long unitLimit() {
    return extents().unitLimit();
  }

  @Override
  public boolean isAllocated(long unit) {
    return extents().isAllocated(unit);
  }

  @Override
  public LongStream unitsOf(StripeLayout of, int partition) {
    return extents().unitsOf(of, partition);
  }

  @Override
  public long[] bytesByPartition(StripeLayout of) {
    return extents().bytesByPartition(of);
  }

  @Override
  public boolean hasCompressedUnits() {
    return extents().hasCompressedUnits();
  }

  /**
   * Refuses while an added disk still has the partition's record, which must be erased first. That
   * happens when a disk has just returned.
   */
  @Override
  public IoStatus erase(long unit) {
    int partition = stripes.partitionOf(unit);
    Location location = location(partition);
    if (location == null
        || (!location.disk().isFirst() && !location.ledger().record(partition).isNone())) {
      return IoStatus.UNAVAILABLE;
    }
    try {
      return location.disk().use(() -> location.extents().erase(unit));
    } catch (StoreException e) {
      return IoStatus.UNAVAILABLE;
    }
  }

  /**
   * Asks the locations of some partitions, each for its own units. Blocks.
   *
   * @throws UncheckedIOException if a location can't be reached, or has changed meanwhile
   */
  public <T> List<T> queryLocations(
      Collection<Integer> partitions, BiFunction<LineageStore, LongPredicate, T> query) {
    Layout before = layout;
    Map<Location, BitSet> asked = new HashMap<>();
    for (int partition : partitions) {
      Location location = before.of(partition);
      if (location == null || !location.disk().answers()) {
        throw new UncheckedIOException(
            new IOException(
                "a disk of "
                    + self
                    + " with parts of the volume is missing or hangs; see 'sandrift disk list'"));
      }
      asked.computeIfAbsent(location, first -> new BitSet()).set(partition);
    }
    List<T> answers = new ArrayList<>();
    asked.forEach(
        (location, its) ->
            answers.add(
                query.apply(location.extents(), unit -> its.get(stripes.partitionOf(unit)))));
    if (!layout.locations().equals(before.locations())) {
      throw new UncheckedIOException(
          new IOException("parts of the volume are changing their disks; repeat"));
    }
    return answers;
  }
}
