package io.sandrift.server.store.checksum;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when data in an extent file don't match their checksums. The mismatch was logged when it
 * was first found.
 */
public final class ChecksumException extends IOException {

  private static final long serialVersionUID = 1;

  private final boolean isUnverified;

  public ChecksumException(Path file, long position, boolean isUnverified) {
    super(file + " doesn't match its checksums in what was read from byte " + position);
    this.isUnverified = isUnverified;
  }

  /** Whether no block is known to be damaged: a power cut may have outdated the checksums. */
  public boolean isUnverified() {
    return isUnverified;
  }
}
