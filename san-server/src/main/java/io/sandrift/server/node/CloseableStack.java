package io.sandrift.server.node;

import io.sandrift.load.fault.FaultHandler;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stack of the components that startup has opened, which closes them in reverse order. A failure
 * to close one is logged, and doesn't keep the others open.
 */
final class CloseableStack implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(CloseableStack.class);

  /** Last opened first. */
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  /** Returns the part, which {@link #close} closes from now on. */
  <T extends AutoCloseable> T add(T part) {
    parts.push(part);
    return part;
  }

  /** May be called twice. */
  @Override
  public void close() {
    while (!parts.isEmpty()) {
      AutoCloseable last = parts.pop();
      try {
        last.close();
      } catch (Exception e) {
        FaultHandler.reportIfBug("Stopping a part of the server", e);
        log.warn("{} failed to close", last.getClass().getSimpleName(), e);
      }
    }
  }
}
