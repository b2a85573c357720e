package io.sandrift.deploy.images;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Gives a volume's content, or what has changed of it: ascending, and nothing twice. */
public interface Source {

  /** Null after the last. */
  @Nullable Chunk next() throws IOException;
}
