package io.sandrift.server.admin.http.connection;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Buffers HTTP responses in memory, so that no worker thread waits for a client that reads slowly.
 * The worker writes directly if a response is very long, if the buffer is full, or if it is a
 * stream of events. Safe for all threads.
 */
final class ResponseBuffers {

  /** Longer than any response to an unauthenticated caller. */
  private static final int MAX_RESPONSE_BYTES = 256 << 10;

  private final long capacity;
  private final AtomicLong kept = new AtomicLong();

  /**
   * @param capacity in bytes, of all answers together
   */
  ResponseBuffers(long capacity) {
    this.capacity = capacity;
  }

  /** One buffered response; written by one thread at a time. */
  final class BufferedResponse extends Response.Wrapper {

    private ByteArrayOutputStream text = new ByteArrayOutputStream();
    private boolean isDirect;
    private int counted;
    private volatile CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

    BufferedResponse(Request request, Response response) {
      super(request, response);
    }

    /**
     * The callback for a handled request. It completes the next callback once the response is sent.
     */
    Callback whenHandled(Callback next) {
      return Callback.from(
          () -> sent.whenComplete((nothing, failure) -> end(next, failure)),
          failure -> end(next, failure));
    }

    private void end(Callback next, @Nullable Throwable failure) {
      kept.addAndGet(-counted);
      counted = 0;
      if (failure == null) {
        next.succeeded();
      } else {
        next.failed(failure);
      }
    }

    @Override
    public void write(boolean last, @Nullable ByteBuffer content, Callback written) {
      if (!isDirect && !tryReserve(content == null ? 0 : content.remaining())) {
        isDirect = true;
        if (text.size() > 0) {
          ByteBuffer begun = ByteBuffer.wrap(text.toByteArray());
          super.write(
              false,
              begun,
              Callback.from(() -> super.write(last, content, written), written::failed));
          return;
        }
      }
      if (isDirect) {
        super.write(last, content, written);
        return;
      }
      if (content != null) {
        try {
          BufferUtil.writeTo(content, text);
        } catch (IOException e) {
          written.failed(e);
          return;
        }
      }
      if (last) {
        CompletableFuture<Void> sending = new CompletableFuture<>();
        sent = sending;
        ByteBuffer whole = ByteBuffer.wrap(text.toByteArray());
        text = new ByteArrayOutputStream(0);
        super.write(true, whole, Callback.from(sending));
      }
      written.succeeded();
    }

    private boolean tryReserve(int bytes) {
      String type = getHeaders().get(HttpHeader.CONTENT_TYPE);
      if ((type != null && type.startsWith("text/event-stream"))
          || text.size() + bytes > MAX_RESPONSE_BYTES) {
        return false;
      }
      if (kept.addAndGet(bytes) > capacity) {
        kept.addAndGet(-bytes);
        return false;
      }
      counted += bytes;
      return true;
    }

    @Override
    public void reset() {
      super.reset();
      text.reset();
    }
  }
}
