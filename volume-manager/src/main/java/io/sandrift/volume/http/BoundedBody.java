package io.sandrift.volume.http;

import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of one HTTP response, up to a limit. Java's own subscribers have no limit, and
 * don't tell whether a body is still arriving. The HTTP client's threads fill it, and the caller's
 * thread reads it.
 */
final class BoundedBody implements HttpResponse.BodySubscriber<Void>, AutoCloseable {

  private final int maxBytes;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /** Guarded by this, like the count. */
  private final List<ByteBuffer> parts = new ArrayList<>();

  private long receivedBytes;

  /** Null unless the body is in flight. */
  private volatile Flow.@Nullable Subscription transfer;

  BoundedBody(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  synchronized long receivedBytes() {
    return receivedBytes;
  }

  synchronized HttpAnswer answer(HttpResponse<?> response) {
    ByteBuffer body = ByteBuffer.allocate((int) Math.min(receivedBytes, maxBytes));
    for (ByteBuffer part : parts) {
      body.put(part.slice(part.position(), Math.min(part.remaining(), body.remaining())));
    }
    return new HttpAnswer(
        response.statusCode(), response.headers(), body.array(), receivedBytes > maxBytes);
  }

  @Override
  public CompletionStage<Void> getBody() {
    return done;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    transfer = subscription;
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    if (!keep(buffers)) {
      done.complete(null);
    }
  }

  /** Returns whether the body is still within the limit. */
  private synchronized boolean keep(List<ByteBuffer> buffers) {
    if (receivedBytes <= maxBytes) {
      parts.addAll(buffers);
      receivedBytes += buffers.stream().mapToLong(ByteBuffer::remaining).sum();
    }
    return receivedBytes <= maxBytes;
  }

  @Override
  public void onError(Throwable failure) {
    transfer = null;
    done.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    transfer = null;
    done.complete(null);
  }

  /** Closes the connection, if the body is still in flight. */
  @Override
  public void close() {
    Flow.Subscription open = transfer;
    if (open != null) {
      open.cancel();
    }
  }
}
