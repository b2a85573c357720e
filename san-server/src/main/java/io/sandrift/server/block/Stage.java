package io.sandrift.server.block;

/**
 * One step of the pipeline through which a volume's {@link BlockRequest}s pass on their way to the
 * data. A stage knows only the next one, so stages can be stacked in any sensible order:
 *
 * <pre>
 *   Route ─┬─▶ NexusGate ─▶ PartitionGates ─▶ the store
 *          └─▶ another server: NexusGate ─▶ …
 * </pre>
 *
 * <p>A stage that needs a request's result {@linkplain BlockRequest#onEnd adds an end listener}
 * before it passes the request on. A stage that needs other I/O first issues its own requests, and
 * passes the original on when they have ended.
 */
@FunctionalInterface
public interface Stage {

  /**
   * Carries the request out, hands it on, or refuses it: one call of {@link BlockRequest#end}
   * follows, perhaps before this returns. Called on any thread; must not block, unless the stage
   * says so.
   */
  void submit(BlockRequest request);

  /** Called when the stage's only user has gone; the stage stops repeating requests. */
  default void abandon() {}

  /**
   * Called when the stage's only user has asked for the disk's size, as a host does that has just
   * found the disk.
   */
  default void sizeWasRead() {}
}
