package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import java.util.Collection;

/**
 * Frees disk space on request, for a write that has failed for lack of it. Thread-safe; doesn't
 * block.
 */
@FunctionalInterface
public interface SpaceReclaimer {
  /**
   * Asks for space at these servers, and returns whether some may be free soon.
   *
   * @param sinceNanos when the write first found no space, by {@link System#nanoTime}
   */
  boolean askFor(Collection<ServerId> servers, long sinceNanos);
}
