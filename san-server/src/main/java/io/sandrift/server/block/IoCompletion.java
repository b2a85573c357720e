package io.sandrift.server.block;

/**
 * A completion callback for one I/O, which receives only the status. It is called exactly once. If
 * the I/O needs no waiting, that happens on the caller's thread, before the call that began the I/O
 * returns. Otherwise it happens later, on the thread that completes the I/O. It must not block.
 */
@FunctionalInterface
public interface IoCompletion extends EndListener {
  void done(IoStatus status);

  @Override
  default void ended(BlockRequest request, IoStatus status) {
    done(status);
  }
}
