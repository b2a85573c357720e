package io.sandrift.deploy.images;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Keeps a limited number of asynchronous requests in flight, and handles their results in the order
 * of submission. Used by one thread.
 */
public final class TransferWindow {

  /** What is done with a buffer when its request has ended. */
  public interface Ended {
    void accept(ByteBuffer buffer) throws IOException;
  }

  private record InFlight(CompletableFuture<Void> request, ByteBuffer buffer) {}

  private final int depth;
  private final Ended ended;
  private final ArrayDeque<InFlight> window = new ArrayDeque<>();

  public TransferWindow(int depth, Ended ended) {
    this.depth = depth;
    this.ended = ended;
  }

  /** Adds a request; waits for the oldest one when there are enough. */
  public void add(CompletableFuture<Void> request, ByteBuffer buffer) throws IOException {
    window.add(new InFlight(request, buffer));
    if (window.size() >= depth) {
      endOldest();
    }
  }

  /** Waits for all. */
  public void drain() throws IOException {
    while (!window.isEmpty()) {
      endOldest();
    }
  }

  private void endOldest() throws IOException {
    InFlight oldest = window.remove();
    await(oldest.request);
    ended.accept(oldest.buffer);
  }

  static void await(CompletableFuture<Void> request) throws IOException {
    try {
      request.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(cause.getMessage(), cause);
    }
  }
}
