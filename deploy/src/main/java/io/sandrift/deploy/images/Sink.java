package io.sandrift.deploy.images;

import java.io.IOException;

/** The receiving side of a copy. It consumes the chunks that a {@link Source} produces. */
public interface Sink {

  /** May return before the chunk is written. */
  void put(Chunk chunk) throws IOException;

  /** Waits until all so far is written, and durable where it can be. */
  default void settle() throws IOException {}
}
