package io.sandrift.server.block;

/**
 * One stage on the way of a volume's requests to its bytes. A stage knows the next one and nothing
 * else, so that they stack in any order that makes sense:
 *
 * <pre>
 *   Route ─┬─▶ NexusGate ─▶ PartitionGates ─▶ the store
 *          └─▶ another server: NexusGate ─▶ …
 * </pre>
 *
 * <p>One that wants to know how a request ends {@linkplain BlockRequest#onEnd puts itself on its
 * way back} before it hands it on. One that needs others' help first, or other bytes, makes
 * requests of its own for that, and hands the first one on when they have ended.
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
