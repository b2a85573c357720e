package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.EventStream;
import io.sandrift.server.admin.http.Role;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.monitoring.LoadView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /v1/events}, a stream of server-sent events. The event {@code load} is sent every
 * second, and {@code changes} when the cluster's state has changed. Each event is computed once for
 * all listeners, and only while there are any.
 */
public final class EventsResource implements AdminResource, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(EventsResource.class);

  /** Lets this server's caches receive a change before listeners ask for it. */
  private static final long SETTLE_MILLIS = 200;

  private final Supplier<LoadView> load;
  private final Supplier<CompletableFuture<Map<String, Long>>> stamps;

  /** The listeners that want changes, with the stamps that each was sent last. */
  private final Map<EventStream, String> sent = new ConcurrentHashMap<>();

  /** Null while nobody listens. Guarded by this. */
  private @Nullable Future<?> ticks;

  private final Set<EventStream> listeners = ConcurrentHashMap.newKeySet();
  private final Worker thread = new Worker("admin-events");

  /**
   * @param load the load as {@code GET /v1/load} gives it
   * @param stamps for each subject a number that differs after a change
   */
  public EventsResource(
      Supplier<LoadView> load, Supplier<CompletableFuture<Map<String, Long>>> stamps) {
    this.load = load;
    this.stamps = stamps;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("events", "/v1/events")
        .events(
            "/v1/events",
            Role.VIEWER,
            exchange -> {
              boolean wantsChanges = exchange.flag("changes");
              return stream -> listen(stream, wantsChanges);
            });
  }

  /** Ends all streams. */
  @Override
  public void close() {
    thread.close();
    listeners.forEach(EventStream::close);
    listeners.clear();
  }

  private synchronized void listen(EventStream stream, boolean wantsChanges) {
    listeners.add(stream);
    if (wantsChanges) {
      sent.put(stream, "");
    }
    if (ticks == null) {
      ticks = thread.every(Duration.ZERO, Duration.ofSeconds(1), this::sendEvents);
    }
    stream.onEnd(() -> leave(stream));
  }

  private synchronized void leave(EventStream stream) {
    listeners.remove(stream);
    sent.remove(stream);
    if (listeners.isEmpty() && ticks != null) {
      ticks.cancel(false);
      ticks = null;
    }
  }

  private void sendEvents() {
    try {
      String text = AnswerJson.write(load.get()).toString();
      listeners.forEach(stream -> stream.send("load", text));
      if (!sent.isEmpty()) {
        stamps
            .get()
            .thenAccept(
                now -> thread.after(Duration.ofMillis(SETTLE_MILLIS), () -> sendChanges(now)))
            .exceptionally(FaultHandler::endOfChain);
      }
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("Sending an event", e);
      // One second's event is lost; an exception that escapes would end all that follow.
      log.warn("An event could not be sent: {}", e.toString());
    }
  }

  private void sendChanges(Map<String, Long> now) {
    ObjectNode view = JsonNodeFactory.instance.objectNode();
    now.forEach((subject, stamp) -> view.put(subject, stamp.toString()));
    String text = view.toString();
    for (EventStream stream : List.copyOf(sent.keySet())) {
      if (!text.equals(sent.replace(stream, text))) {
        stream.send("changes", text);
      }
    }
  }
}
