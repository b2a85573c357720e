package io.sandrift.server.block;

/**
 * A callback for the completion of a {@link BlockRequest}; see {@link BlockRequest#onEnd}. Must not
 * block.
 */
@FunctionalInterface
public interface EndListener {

  /**
   * Called on any thread. The original caller may then use the request freely. An intermediate
   * stage either ends it in turn with {@link BlockRequest#end} or resubmits it.
   */
  void ended(BlockRequest request, IoStatus status);
}
