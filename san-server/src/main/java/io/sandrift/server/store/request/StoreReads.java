package io.sandrift.server.store.request;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.dispatch.DirectReads;
import io.sandrift.server.store.dispatch.Dispatch;
import io.sandrift.server.store.dispatch.InlineIo;
import io.sandrift.server.store.dispatch.IoDispatcher;
import io.sandrift.server.store.dispatch.MissedReads;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.health.DiskGauges;
import io.sandrift.server.store.health.PartitionHeat;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.sync.SyncStatus;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the reads of one lineage (a volume with its snapshots and clones) in a store. Data in
 * the page cache are read on the caller's thread, and other data on one of the store's threads.
 * While the cache is cold, most short reads instead bypass it with asynchronous direct I/O; see
 * {@link DirectReads}. Safe for all threads.
 */
public final class StoreReads {

  private final Dispatch dispatch;
  private final DiskGauges gauges;
  private final SyncStatus syncStatus;
  private final VolumeId id;
  private final UnitIo io;
  private final PartitionHeat heat;

  /** Tells sequential reads, which gain by the kernel's readahead. Only a hint. */
  private long lastUnit = -1;

  public StoreReads(
      UnitIo io, PartitionHeat heat, Dispatch dispatch, DiskGauges gauges, SyncStatus syncStatus) {
    this.heat = heat;
    this.dispatch = dispatch;
    this.gauges = gauges;
    this.syncStatus = syncStatus;
    this.id = io.records().id();
    this.io = io;
  }

  public void read(BlockRequest request) {
    if (dispatch.directReads().wantsNext() && suitsDirectRead(request)) {
      dispatch.directReads().read(id, new Waiting(request, false));
    } else if (dispatch.dispatcher().isInline()) {
      dispatch.inline().attempt(id, () -> attempt(request), status -> attempted(request, status));
    } else {
      dispatch.misses().readAlone(new Waiting(request, false));
    }
  }

  private boolean suitsDirectRead(BlockRequest request) {
    boolean isScattered = request.unit() != lastUnit;
    lastUnit = request.unit();
    return isScattered
        && request.length() <= AioQueue.MAX_BYTES
        && (request.offset() | request.length()) % BlockMasks.BYTES == 0
        && dispatch.misses().isDiskQuick()
        && dispatch.dispatcher().isInline()
        && syncStatus.isCacheTrusted()
        && !io.mayBeCompressed(request.unit());
  }

  /**
   * Asks the dispatcher again, since the reads that were queued before this one may have been slow.
   */
  private @Nullable IoStatus attempt(BlockRequest request) {
    return dispatch.dispatcher().isInline() ? readAtOnce(dispatch.dispatcher(), request) : null;
  }

  private void attempted(BlockRequest request, @Nullable IoStatus status) {
    if (dispatch.dispatcher().expectsMisses()) {
      dispatch.directReads().tried(status != null);
    }
    if (status != null) {
      request.end(status);
    } else {
      dispatch.misses().read(id, new Waiting(request, true));
    }
  }

  private @Nullable IoStatus readAtOnce(IoDispatcher dispatcher, BlockRequest request) {
    return io.readAtOnce(dispatcher, request, UnitIo.data(request));
  }

  private boolean isMapCached(BlockRequest request) {
    return io.isMapCached(request.unit(), request.view());
  }

  /** A read that is left to the store's threads. */
  private final class Waiting implements MissedReads.Read, DirectReads.Read {
    private final BlockRequest request;
    private final boolean wasTried;

    Waiting(BlockRequest request, boolean wasTried) {
      this.request = request;
      this.wasTried = wasTried;
      gauges.waits().miss.begin();
    }

    @Override
    public boolean isLong() {
      return request.length() > MissedReads.MAX_BYTES;
    }

    @Override
    public boolean readCached() {
      // A second try says nothing of how long an event loop would wait.
      return endWith(() -> readAtOnce(new IoDispatcher(true), request));
    }

    @Override
    public boolean readWaiting() {
      IoDispatcher dispatcher = dispatch.dispatcher();
      boolean asksCache = !wasTried && dispatcher.asksFirst();
      if (asksCache && endWith(() -> readAtOnce(dispatcher, request))) {
        return false;
      }
      boolean hasMissed = wasTried || asksCache;
      endWith(
          () ->
              io.read(
                  dispatcher, request, UnitIo.data(request), hasMissed && isMapCached(request)));
      return true;
    }

    @Override
    public boolean begin(AioQueue queue) {
      return io.readDirectly(queue, request, this::hasRead);
    }

    @Override
    public void readThroughCache() {
      dispatch.directReads().failed();
      dispatch.misses().readAlone(this);
    }

    private void hasRead(@Nullable ByteBuffer blocks) {
      if (blocks == null) {
        readThroughCache();
        return;
      }
      endWith(
          () -> {
            UnitIo.data(request).put(blocks.clear());
            gauges.failures().succeeded();
            return IoStatus.OK;
          });
    }

    @Override
    public void refuse() {
      endWith(() -> IoStatus.UNAVAILABLE);
    }

    private boolean endWith(Supplier<@Nullable IoStatus> work) {
      IoStatus status = InlineIo.guarded(id, work);
      if (status != null) {
        gauges.waits().miss.end();
        gauges.meter().read(request.length());
        heat.read(request);
        try {
          request.end(status);
        } catch (RuntimeException | Error e) {
          FaultHandler.report("The completion of a read of volume " + id, e); // the batch continues
        }
      }
      return status != null;
    }
  }
}
