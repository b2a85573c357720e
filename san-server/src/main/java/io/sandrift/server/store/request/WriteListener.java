package io.sandrift.server.store.request;

/**
 * A callback that is told which byte ranges of a lineage (a volume with its snapshots and clones)
 * may have changed, after the change and before it is acknowledged. Called on any thread; must not
 * block.
 */
@FunctionalInterface
public interface WriteListener {
  /**
   * Called after the change, and before it is acknowledged. The range may reach into further units.
   */
  void written(long unit, int offset, int length);
}
