package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Tells a bad sector from a disk that fails as a whole. Only the first is a reason to give data up,
 * since the second may pass.
 *
 * @param probe a file on the same disk, whose content doesn't matter
 */
public record BadSectors(FileLayer layer, Path probe) {
  private static final int ATTEMPTS = 3;

  /** A read or write that can be repeated. */
  public interface Access {
    void run() throws IOException;
  }

  /**
   * Makes an access. Returns false if it fails each time, while the disk takes other writes.
   *
   * @throws IOException if the disk is full, or fails those too
   */
  public boolean attempt(Access access) throws IOException {
    for (int i = 0; i < ATTEMPTS; i++) {
      try {
        access.run();
        return true;
      } catch (IOException e) {
        if (DiskSpace.isLacking(e)) {
          throw e;
        }
        try (FileLayer.ExtentFile file = layer.open(probe)) {
          file.writeDurably(ByteBuffer.allocate(1), 0);
        }
      }
    }
    return false;
  }
}
