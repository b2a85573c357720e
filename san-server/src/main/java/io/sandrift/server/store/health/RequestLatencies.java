package io.sandrift.server.store.health;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Reports the latency of each of a store's requests to listeners. Requests are timed only while
 * there is a listener; otherwise a request pays for one field read. Safe for all threads.
 */
public final class RequestLatencies {

  /** Called on the threads that do the I/O; must not block. Times include the store's queues. */
  public interface Listener {

    /** A request for a lineage's data has ended. */
    void served(VolumeId lineage, BlockRequest request, long nanos);

    /** Grains were read or written for a rebuild or a move. */
    void copied(int bytes, long nanos);
  }

  private volatile List<Listener> listeners = List.of();
  private volatile boolean isOn;

  private final List<RequestLatencies> others = new ArrayList<>();

  public synchronized void add(Listener listener) {
    set(Stream.concat(listeners.stream(), Stream.of(listener)).toList());
  }

  public synchronized void remove(Listener listener) {
    set(listeners.stream().filter(other -> !other.equals(listener)).toList());
  }

  /** Reports another store's requests to the same listeners. */
  public synchronized void include(RequestLatencies other) {
    others.add(other);
    other.set(listeners);
  }

  public synchronized void exclude(RequestLatencies other) {
    others.remove(other);
  }

  private synchronized void set(List<Listener> now) {
    listeners = now;
    isOn = !now.isEmpty();
    others.forEach(other -> other.set(now));
  }

  public void time(VolumeId lineage, BlockRequest request) {
    time(lineage, request, 0);
  }

  /**
   * @param earlierNanos how long it has waited for the write log
   */
  public void time(VolumeId lineage, BlockRequest request, long earlierNanos) {
    if (isOn) {
      long began = System.nanoTime() - earlierNanos;
      request.onEnd(
          (same, status) -> {
            long nanos = System.nanoTime() - began;
            listeners.forEach(listener -> listener.served(lineage, same, nanos));
            same.end(status);
          });
    }
  }

  public IoCompletion timeCopy(IntSupplier bytes, IoCompletion completion) {
    long began = System.nanoTime();
    return status -> {
      listeners.forEach(listener -> listener.copied(bytes.getAsInt(), System.nanoTime() - began));
      completion.done(status);
    };
  }
}
