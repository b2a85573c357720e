package io.sandrift.volume.http;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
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

  /**
   * A copy, because the client's buffers may be far larger than the bytes that they bring. Guarded
   * by this, like the count.
   */
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  private long receivedBytes;

  /** Null unless the body is in flight. */
  private volatile Flow.@Nullable Subscription transfer;

  BoundedBody(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  synchronized long receivedBytes() {
    return receivedBytes;
  }

  synchronized HttpAnswer answer(int status, HttpHeaders headers) {
    return new HttpAnswer(status, headers, bytes.toByteArray(), receivedBytes > maxBytes);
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
    for (ByteBuffer buffer : buffers) {
      receivedBytes += buffer.remaining();
      byte[] part = new byte[Math.min(buffer.remaining(), maxBytes - bytes.size())];
      buffer.get(part);
      bytes.writeBytes(part);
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
