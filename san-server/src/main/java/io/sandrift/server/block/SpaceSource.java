package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import java.util.Collection;

/** Space that can be freed for a write that found none. Safe for all threads; doesn't block. */
@FunctionalInterface
public interface SpaceSource {
  /**
   * Asks for space at these servers, and returns whether some may be free soon.
   *
   * @param sinceNanos when the write first found no space, by {@link System#nanoTime}
   */
  boolean askFor(Collection<ServerId> servers, long sinceNanos);
}
