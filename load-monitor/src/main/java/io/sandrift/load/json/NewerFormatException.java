package io.sandrift.load.json;

import java.io.IOException;

/**
 * Thrown when a stored record was written by a newer version of Sandrift, in a format that this
 * version can't read. The record is not damaged, and must not be replaced.
 */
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
