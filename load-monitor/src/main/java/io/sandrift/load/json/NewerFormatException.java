package io.sandrift.load.json;

import java.io.IOException;

/** A stored record is not damaged, but was written by a newer version. It must not be replaced. */
public final class NewerFormatException extends IOException {

  NewerFormatException(int format, int newestKnown) {
    super(
        "it has format "
            + format
            + ", and this version reads up to "
            + newestKnown
            + "; it was written by a newer version, so upgrade this server");
  }
}
