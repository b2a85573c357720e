package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.store.health.RequestLatencies;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the store's requests, bytes and disk waits for each volume while a diagnosis is measuring.
 * Safe for all threads.
 */
final class StoreRequestCounts implements RequestLatencies.Listener {

  /** The page cache answers within this time, plus a nanosecond for each byte. */
  private static final long CACHED_NANOS = 60_000;

  /** The requests of one volume, or of all rebuilds and moves. */
  static final class Count {
    final LongAdder requests = new LongAdder();
    final LongAdder bytes = new LongAdder();
    final LongAdder changes = new LongAdder();
    final LongAdder waits = new LongAdder();
    private final LongAdder waitNanos = new LongAdder();

    double waitSeconds() {
      return waitNanos.sum() / 1e9;
    }

    private void add(int length, long nanos) {
      requests.increment();
      bytes.add(length);
      if (nanos > CACHED_NANOS + length) {
        waits.increment();
        waitNanos.add(nanos);
      }
    }
  }

  private record Source(VolumeId lineage, long viewNumber) {}

  private final ProfiledServer server;
  private final Volume watched;
  private final Map<Source, Count> bySource = new ConcurrentHashMap<>();
  final Map<String, Count> byVolume = new ConcurrentHashMap<>();
  final Count copies = new Count();

  StoreRequestCounts(ProfiledServer server, Volume watched) {
    this.watched = watched;
    this.server = server;
  }

  Count of(String volume) {
    return byVolume.computeIfAbsent(volume, name -> new Count());
  }

  @Override
  public void served(VolumeId lineage, BlockRequest request, long nanos) {
    Count count = countFor(lineage, request);
    count.add(
        request.operation() == BlockRequest.Operation.READ ? request.length() : request.bytesOut(),
        nanos);
    if (request.operation().isChange()) {
      count.changes.increment();
    }
  }

  @Override
  public void copied(int bytes, long nanos) {
    copies.add(bytes, nanos);
  }

  private Count countFor(VolumeId lineage, BlockRequest request) {
    if (!request.operation().concernsBytes() && lineage.equals(watched.lineage())) {
      // A flush is for all volumes of its lineage.
      return of(watched.name().value());
    }
    View view = request.view();
    return bySource.computeIfAbsent(
        new Source(lineage, view.isWritable() ? view.branch() : view.to()),
        source -> of(server.nameOf(lineage, source.viewNumber())));
  }
}
