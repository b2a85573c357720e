package io.sandrift.server.admin.http;

import io.javalin.http.Context;
import io.sandrift.load.fault.FaultHandler;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A stream of server-sent events to one client of the admin API.
 *
 * <p>It occupies no thread, and writing never blocks. If the client reads too slowly, it gets only
 * the newest event of each name. Safe for all threads.
 *
 * <pre>
 *   send ──▶ one event of each name only ──ready──▶ the connection
 *                    ▲ replaced by a newer one, while the connection isn't
 * </pre>
 */
public final class EventStream {

  private final ServletOutputStream out;
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  /** The events that wait, by name. Guarded by this, as the two below. */
  private final Map<String, byte[]> waiting = new LinkedHashMap<>();

  private boolean isUnflushed;

  /** Whether the connection is unwritable. It calls back when it is writable again. */
  private boolean isBlocked = true;

  private EventStream(ServletOutputStream out) {
    this.out = out;
  }

  /**
   * Answers a request with a stream.
   *
   * @param onOpen called with it, on the thread of the request
   */
  static void open(Context context, Consumer<EventStream> onOpen) throws IOException {
    HttpServletResponse response = context.res();
    response.setStatus(200);
    response.setContentType("text/event-stream");
    response.setCharacterEncoding(StandardCharsets.UTF_8.name());
    // Buffering proxies would delay the events.
    response.setHeader("X-Accel-Buffering", "no");
    response.setHeader("Connection", "close");
    ServletOutputStream out = response.getOutputStream();
    context.future(
        () -> {
          AsyncContext async = context.req().getAsyncContext();
          async.setTimeout(0);
          EventStream stream = new EventStream(out);
          onOpen.accept(stream);
          out.setWriteListener(stream.new Writer());
          stream.onEnd(() -> complete(async));
          // Never completed: Javalin would then loop for ever if Jetty had stopped meanwhile.
          return new CompletableFuture<Void>();
        });
  }

  private static void complete(AsyncContext async) {
    try {
      async.complete();
    } catch (IllegalStateException e) {
      // Jetty has ended the request already.
    }
  }

  /** Sends an event, unless a newer one of that name overtakes it. */
  public synchronized void send(String name, String data) {
    waiting.put(
        name, ("event: " + name + "\ndata: " + data + "\n\n").getBytes(StandardCharsets.UTF_8));
    if (!isBlocked) {
      write();
    }
  }

  /** Calls {@code listener} once the stream has ended, whoever ended it; at once, if it has. */
  public void onEnd(Runnable listener) {
    end.thenRun(listener).exceptionally(FaultHandler::endOfChain);
  }

  /** Ends it. May be called twice. */
  public void close() {
    end.complete(null);
  }

  void closeAfter(Duration time) {
    end.completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private synchronized void write() {
    try {
      while (!end.isDone() && out.isReady()) {
        Iterator<byte[]> events = waiting.values().iterator();
        if (events.hasNext()) {
          byte[] bytes = events.next();
          events.remove();
          isUnflushed = true;
          out.write(bytes);
        } else if (isUnflushed) {
          isUnflushed = false;
          out.flush();
        } else {
          isBlocked = false;
          return;
        }
      }
      isBlocked = true;
    } catch (IOException | IllegalStateException e) {
      // The viewer has gone, or the server has stopped.
      close();
    }
  }

  private final class Writer implements WriteListener {

    @Override
    public void onWritePossible() {
      write();
    }

    @Override
    public void onError(Throwable failure) {
      close();
    }
  }
}
