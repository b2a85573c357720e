package io.sandrift.deploy.images;

import java.io.IOException;

/** A comparison has found that a copy differs from its source. */
public final class CopyMismatchException extends IOException {

  private static final long serialVersionUID = 1;

  CopyMismatchException(long offset) {
    super(
        "the copy differs from the source from byte "
            + offset
            + " on; was one of them written meanwhile?");
  }
}
