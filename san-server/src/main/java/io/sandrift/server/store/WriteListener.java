package io.sandrift.server.store;

/**
 * Is notified of the ranges of a lineage that may have changed. Called on any thread; must not
 * block.
 */
@FunctionalInterface
public interface WriteListener {
  /**
   * Called after the change, and before it is acknowledged. The range may reach into further units.
   */
  void written(long unit, int offset, int length);
}
