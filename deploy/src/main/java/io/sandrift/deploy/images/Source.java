package io.sandrift.deploy.images;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of a copy. It produces a volume's contents, or only its changes, as chunks in
 * ascending order that don't overlap.
 */
public interface Source {

  /** Null after the last. */
  @Nullable Chunk next() throws IOException;
}
