package io.sandrift.server.mirroring.transfer;

import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.LinkClient;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.link.Pieces;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.backup.transfer.RequestWindow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToIntFunction;

/**
 * What all transfers of a server share: the threads that fetch data, and each pair's rate limit.
 * Safe for all threads.
 */
public final class Fetcher implements AutoCloseable {

  /** Each holds up to 4 MiB. */
  private static final int THREADS = 16;

  private static final int MIN_BATCH_BYTES = 16 << 10;

  /** Under a rate limit, a batch takes about this part of a second. */
  private static final int BATCHES_A_SECOND = 8;

  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  private final Pairs pairs;
  private final ToIntFunction<String> fetchingServers;
  private final Worker threads;
  private final LongAdder copiedBytes = new LongAdder();

  /** For each pair, the time at which its limit has paid for all that was received. */
  private final Map<String, Long> paidAtNanos = new ConcurrentHashMap<>();

  /**
   * @param fetchingServers how many servers share a pair's rate limit now
   */
  public Fetcher(Pairs pairs, ToIntFunction<String> fetchingServers) {
    this.pairs = pairs;
    this.fetchingServers = fetchingServers;
    this.threads = new Worker("mirror-fetch", THREADS);
  }

  LinkClient link(Mirror mirror) {
    return pairs.link(mirror.pair());
  }

  RequestWindow window(Mirror mirror) {
    return new RequestWindow(
        task -> {
          if (!threads.offer(task)) {
            throw stopping();
          }
        },
        link(mirror).roundTrip());
  }

  int batchBytes(Mirror mirror) {
    long rate = rate(mirror);
    return rate == 0
        ? Pieces.MAX_BYTES
        : (int)
            Long.highestOneBit(
                Math.max(MIN_BATCH_BYTES, Math.min(Pieces.MAX_BYTES, rate / BATCHES_A_SECOND)));
  }

  /** Waits until the pair's rate limit allows another request. */
  void awaitRate(Mirror mirror) {
    while (rate(mirror) > 0 && !threads.isClosed()) {
      long now = System.nanoTime();
      long wait = paidAtNanos.getOrDefault(mirror.pair(), now) - now;
      if (wait <= 0) {
        return;
      }
      LockSupport.parkNanos(Math.min(wait, MAX_PAUSE.toNanos()));
    }
  }

  /** The other site's pages of changes since a base, or of all its data if that is empty. */
  Batches.Pages pages(Mirror mirror, Messages.Source source, String base, long sizeBytes) {
    LinkClient link = link(mirror);
    return offset -> {
      ChangedRanges page =
          link.call(
              LinkCall.CHANGES,
              new Messages.ChangesRequest(source, base, offset),
              bytes -> charge(mirror, bytes));
      if (!Batches.isValid(page, offset, sizeBytes)) {
        throw link.malformed("its ranges don't fit the volume");
      }
      return page;
    };
  }

  /** The other site's content of a batch's pieces, except those that are the same on this disk. */
  Map<Pieces.Piece, byte[]> fetch(
      Mirror mirror, Messages.Source source, Batches.Batch batch, VolumeIo own) {
    if (threads.isClosed()) {
      throw stopping();
    }
    List<Pieces.Piece> pieces = new ArrayList<>(batch.fetched());
    List<Optional<byte[]>> contents = own.readAll(batch.compared());
    for (int i = 0; i < contents.size(); i++) {
      Pieces.Piece piece = batch.compared().get(i);
      pieces.add(
          new Pieces.Piece(
              piece.offset(),
              piece.length(),
              contents.get(i).map(Pieces::hash).orElse("unreadable")));
    }
    if (pieces.isEmpty()) {
      return Map.of();
    }
    LinkClient link = link(mirror);
    byte[] answer =
        link.call(
            LinkCall.DATA,
            new Messages.DataRequest(source, pieces),
            bytes -> charge(mirror, bytes));
    try {
      Map<Pieces.Piece, byte[]> differing = Pieces.decode(pieces, answer);
      differing.keySet().forEach(piece -> copiedBytes.add(piece.length()));
      return differing;
    } catch (IllegalArgumentException e) {
      throw link.malformed(String.valueOf(e.getMessage()));
    }
  }

  private void charge(Mirror mirror, long bytes) {
    long rate = rate(mirror);
    if (rate > 0) {
      long now = System.nanoTime();
      long cost =
          (long) (bytes * 1e9 * Math.max(1, fetchingServers.applyAsInt(mirror.pair())) / rate);
      paidAtNanos.compute(
          mirror.pair(), (pair, paid) -> (paid == null || paid - now < 0 ? now : paid) + cost);
    }
  }

  private long rate(Mirror mirror) {
    return pairs.cached(mirror.pair()).map(pair -> pair.limits().bytesPerSecond()).orElse(0L);
  }

  private static MirrorException stopping() {
    return MirrorException.unavailable("this server is stopping");
  }

  /** The data that this server has fetched, before compression. */
  public long copiedBytes() {
    return copiedBytes.sum();
  }

  /** Tasks that are queued still run, and fail at once, since their transfers wait for them. */
  @Override
  public void close() {
    threads.finish();
  }
}
